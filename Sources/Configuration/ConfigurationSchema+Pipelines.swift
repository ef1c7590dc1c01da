internal import QuoratePlan

extension ConfigurationSchema {
  /// The type of `spec.pipelines`.
  var pipelines: SchemaType { .map(of: .anyOf([pipelineParts, .object(pipeline)])) }

  private var pipeline: SchemaObject {
    SchemaObject(
      [
        SchemaKey(
          "goal", .oneOf((Goal.withPipelines + Goal.withHooks).map(\.rawValue)), default: Goal.bootstrap.rawValue,
          "What the plan is for. A plain list is a pipeline with the default. One with another goal is given to its verb "
            + "with `--pipeline`, and only adds commands: no stage is left out."),
        SchemaKey("parts", pipelineParts, default: "all stages of the goal", "Its parts, in the goal's order."),
      ] + closingKeys)
  }

  /// The commands for the end of a run.
  var closingKeys: [SchemaKey] {
    [
      SchemaKey(
        "onFailure", .list(of: .object(closingCommand)),
        "Commands on the operator's machine if the run fails or is interrupted. The error is in their environment."),
      SchemaKey("always", .list(of: .object(closingCommand)), "Commands there after those, however the run has ended."),
    ]
  }

  private var closingCommand: SchemaObject {
    SchemaObject(
      [
        SchemaKey(
          "command", .list(of: .scalar(form: TextForm.text)), required: true, example: "[./notify]",
          "A program and its arguments. No shell reads them."),
        SchemaKey("on", .oneOf([PipelineCommand.operatorName]), "It runs on the operator's machine anyway."),
        SchemaKey("name", .string(form: TextForm.name), "Its name in the output."),
      ] + command.keys.filter { ["timeout", "mayFail"].contains($0.name) })
  }

  private var pipelineParts: SchemaType {
    .list(of: .anyOf([.string(form: TextForm.name), .object(pipelinePart)]))
  }

  private var pipelinePart: SchemaObject {
    SchemaObject([
      SchemaKey("run", .object(command), "A command of your own, instead of a stage."),
      SchemaKey(
        "stage", .string(form: TextForm.name), example: "update",
        "A stage of the goal, as a mapping so that the other keys here can be added."),
      SchemaKey(
        "hosts", .list(of: .string(form: ConfigurationForm.machineName)), example: "[infra1]",
        "The hosts that the stage is carried out on. The default is all of them."),
      SchemaKey("issuer", .plugin(.certIssuer), "Who issues the certificates of this stage."),
      SchemaKey("transport", .plugin(.transport), "How the hosts are reached in this stage."),
      SchemaKey("before", .list(of: .object(command)), "Commands before the stage, if the plan has work for it."),
      SchemaKey(
        "beforeEach", .list(of: .object(command)),
        "Commands on a host directly before its own steps: in a stage that goes one member at a time, when it is the "
          + "host's turn and the gate is open. One that fails leaves the member as it is and ends the run. With "
          + "`on: operator` they run at the turn of each host."),
      SchemaKey("afterEach", .list(of: .object(command)), "Commands on a host directly after its own steps."),
      SchemaKey("after", .list(of: .object(command)), "Commands after the stage."),
    ])
  }

  private var command: SchemaObject {
    SchemaObject([
      SchemaKey(
        "command", .list(of: .scalar(form: TextForm.text)), required: true, example: "[etcdctl, endpoint, status]",
        "A program and its arguments. No shell reads them. It runs with the rights that the transport has, and with "
          + "QUORATE_CLUSTER, QUORATE_MEMBER, QUORATE_ADDRESS and what etcdctl needs (ETCDCTL_ENDPOINTS, ETCDCTL_CACERT, "
          + "ETCDCTL_CERT, ETCDCTL_KEY) in its environment. It also finds how each earlier stage "
          + "ended (QUORATE_STAGE_FILES is `done`, `failed`, `nothing` or `left-out`) and what each earlier command wrote "
          + "(QUORATE_OUTPUT_NAME). What it writes is shown and kept in the run's journal, so it should write no secret. "
          + "On the operator's machine it runs as you, in the configuration's folder and without a terminal. It has your "
          + "environment, QUORATE_CLUSTER, and what earlier stages and commands left; in `beforeEach` and `afterEach` also "
          + "QUORATE_MEMBER and QUORATE_ADDRESS."
      ),
      SchemaKey(
        "on",
        .anyOf([
          .string(form: ConfigurationForm.machineName), .list(of: .string(form: ConfigurationForm.machineName)),
        ]), default: "every", example: "first",
        "Where it runs: `first`, `every`, a host's name, or a list of names; or `operator`: on the operator's machine, unless a "
          + "host has this name."),
      SchemaKey(
        "name", .string(form: TextForm.name), default: "its number among the pipeline's commands", example: "snapshot",
        "What `--skip run:NAME` leaves out."),
      SchemaKey("timeout", .duration, default: "1m", "How long it may take."),
      SchemaKey("mayFail", .boolean, default: "false", "Whether the run continues if it fails."),
    ])
  }
}
