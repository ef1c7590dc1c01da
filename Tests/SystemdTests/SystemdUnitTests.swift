import QuorateContracts
import QuorateSystemd
import Testing

@Suite struct SystemdUnitTests {
  @Test func `systemctl show's output about a unit is read in any order`() throws {
    let unit = try #require(
      SystemdUnit(
        show: """
          ExecStart={ path=/usr/bin/kubelet ; argv[]=/usr/bin/kubelet --v=2 ; ignore_errors=no ; pid=0 }
          ActiveState=activating
          SubState=auto-restart
          LoadState=loaded
          UnitFileState=enabled-runtime
          NeedDaemonReload=yes
          ExecMainStatus=78
          DropInPaths=/a.conf /b.conf

          """))
    #expect(unit.program == "/usr/bin/kubelet" && unit.loadState == "loaded" && unit.subState == "auto-restart")
    #expect(unit.isUp && unit.isEnabled && unit.needsReload)
    #expect(unit.exitStatus == 78 && unit.dropIns == ["/a.conf", "/b.conf"])
  }

  @Test(arguments: ["", "System has not been booted with systemd as init system\n", "ActiveState=active\n"])
  func `Output without a unit's files does not count as a unit`(_ output: String) {
    #expect(SystemdUnit(show: output) == nil)
  }

  @Test func `Every property that is read is asked for`() {
    guard case .command("x", let command) = SystemdUnit.probe(id: "x", unit: "a.service") else {
      Issue.record("it is not a command")
      return
    }
    #expect(command.arguments.last == "a.service")
    for property in ["LoadState", "ActiveState", "SubState", "UnitFileState", "NeedDaemonReload", "ExecStart"] {
      #expect(command.arguments.contains { $0.contains(property) }, "\(property)")
    }
  }

  @Test func `A process's variables come after its arguments`() {
    let process = UnitProcess(output: "/usr/bin/etcd\n--name=a\n\nETCD_NAME=b=c\nnothing\nkubeconfig=/k\n")
    #expect(process.command == ["/usr/bin/etcd", "--name=a"])
    #expect(process.environment == ["ETCD_NAME": "b=c", "kubeconfig": "/k"])
    #expect(UnitProcess(output: "").command.isEmpty)
  }
}
