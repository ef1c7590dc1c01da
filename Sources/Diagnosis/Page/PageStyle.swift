extension DiagnosisPage {
  static let style: HTML = """
    :root { color-scheme: light dark; --text: #1c2330; --faint: #5d6778; --line: #dfe3ea; --back: #fff; --card: #f6f7f9;
      --error: #c0332b; --warning: #a86400; --note: #3b6bb5; --good: #23794a; --bar: #4f7fc7; --history: #d9a441 }
    @media (prefers-color-scheme: dark) { :root { --text: #e4e8ef; --faint: #9aa4b5; --line: #343b48; --back: #161a21;
      --card: #1e232c; --error: #f07a72; --warning: #e5aa4d; --note: #7fa9ec; --good: #5cc48a } }
    * { box-sizing: border-box }
    body { font: 15px/1.45 system-ui, sans-serif; color: var(--text); background: var(--back); max-width: 66rem;
      margin: 0 auto; padding: 1.5rem 1rem 3rem; overflow-wrap: anywhere }
    h1 { font-size: 1.5rem; margin: 0 } h2 { font-size: 1.1rem; margin: 2rem 0 .6rem } h3 { font-size: 1rem; margin: .8rem 0 .4rem }
    p { margin: .3rem 0 } .faint, dt, th, figcaption span { color: var(--faint) } .faint { font-size: .9rem }
    .error { --tone: var(--error) } .warning { --tone: var(--warning) } .note { --tone: var(--note) } .good { --tone: var(--good) }
    .verdict { font-size: 1.1rem; font-weight: 600; color: var(--tone); margin: 1rem 0 }
    article { background: var(--card); border-left: 4px solid var(--tone); border-radius: 4px; padding: .8rem 1rem; margin: .7rem 0 }
    article h3 { margin-top: 0 } dd div + div { margin-top: .15rem }
    article b { color: var(--tone); text-transform: uppercase; font-size: .75rem; letter-spacing: .04em; margin-right: .5em }
    dl { display: grid; grid-template-columns: 4.5rem 1fr; gap: .25rem .6rem; margin: 0 } dd { margin: 0 }
    .scroll { overflow-x: auto } table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums }
    th, td { text-align: left; padding: .35rem .9rem .35rem 0; border-bottom: 1px solid var(--line) } th { font-weight: 500 }
    th, td, .size { white-space: nowrap } .matrix { width: auto } .matrix td { min-width: 5rem }
    .members tbody th { color: var(--tone, var(--text)); font-weight: 600 }
    td.error, td.warning { color: var(--tone); font-weight: 600 }
    .grid { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(19rem, 100%), 1fr)); gap: 1rem 2rem; margin: .6rem 0 1rem }
    figure { margin: 0; max-width: 26rem } svg { width: 100%; display: block }
    svg text { font-size: 10px; fill: var(--faint); text-anchor: middle; stroke: var(--back); stroke-width: 3; paint-order: stroke }
    svg text.limit { fill: var(--error); text-anchor: start }
    .fast { fill: var(--bar) } .slow { fill: var(--error) } .axis { stroke: var(--line) }
    line.limit { stroke: var(--error); stroke-dasharray: 3 2 }
    .bar { display: flex; height: .5rem; margin-top: .2rem } .whole { height: 1.1rem; background: var(--line); margin: .5rem 0 }
    .share { display: flex; justify-content: space-between; gap: 1rem; margin-top: .55rem } .size { color: var(--faint) }
    .legend span { display: inline-block; margin-right: 1rem }
    .live { background: var(--bar) } .history { background: var(--history) } .free { background: var(--line) }
    i { display: inline-block; width: .7em; height: .7em; margin-right: .3em }
    ol { list-style: none; margin: 0; padding: 0 0 0 1rem; border-left: 2px solid var(--line) } ol li { position: relative; padding: .2rem 0 }
    ol li::before { content: ""; position: absolute; left: -1.38rem; top: .6rem; width: .65rem; height: .65rem; border-radius: 50%;
      background: var(--tone) }
    time { color: var(--faint); margin-right: .7em; white-space: nowrap; font-variant-numeric: tabular-nums }
    @media (max-width: 40rem) { dl { grid-template-columns: 1fr; gap: 0 } dt { margin-top: .4rem } time { display: block }
      table { font-size: .9rem } .matrix td { min-width: 0 } .members thead { display: none }
      .members tr { display: grid; grid-template-columns: repeat(3, 1fr); padding: .4rem 0; border-bottom: 1px solid var(--line) }
      .members th, .members td { border: 0; padding: .15rem 0; white-space: normal } .members th { grid-column: 1 / -1 }
      .members td::before { content: attr(data-label); display: block; color: var(--faint); font-size: .75rem } }
    """
}
