const ACTIVITY_STYLE = `
#activity, #details, dialog .of-activity, .activity .of-events, .activity main, .activity aside.right, .activity #strip { display: none }
.activity dialog .of-activity { display: grid }
body.activity { grid-template: auto auto minmax(0, 1fr) / minmax(0, 1fr) minmax(280px, 30%) }
.activity #why { grid-column: 1 / -1; display: grid; grid-template-columns: subgrid; max-height: 38vh; padding: 0; border: 0; border-bottom: 1px solid var(--grid) }
.activity #why > div { padding: 6px 14px } .activity #why h2 { margin-top: 4px } .activity #comparison { grid-template-columns: auto minmax(0, 1fr) }
.activity #activity { display: flex; flex-direction: column; min-height: 0 } #activity .bar { gap: 12px; padding: 6px 14px } #shown, .where { color: var(--muted) }
.activity #details { display: block; padding: 8px 14px; border: 0; border-left: 1px solid var(--grid) }
#details section + section { border-top: 1px solid var(--grid); margin-top: 10px; padding-top: 8px }
#details h3 { margin: 0; font: 600 13px/1.4 var(--mono); overflow-wrap: anywhere } #details summary { color: var(--muted); margin-top: 3px } #details pre { max-height: 40vh; overflow: auto }
.code > * { padding: 0 0 0 7ch; text-indent: -7ch } .code span { color: var(--muted); white-space: pre; overflow: hidden; text-overflow: ellipsis }
#steps { overflow: auto; flex: 1; outline-offset: -2px; --lane: clamp(36px, 23vw / var(--lanes), 72px) }
.step { display: grid; grid-template-columns: 62px calc(var(--lanes) * var(--lane)) minmax(240px, 1fr) auto; line-height: 24px; padding: 0 10px 0 6px; cursor: pointer; scroll-margin: 80px; --stroke: var(--message) }
.step:hover, .step[data-related=true] { background: var(--panel) } .step[aria-current=true] { background: var(--select) }
.step.heading { position: sticky; top: 0; z-index: 2; background: var(--paper); border-bottom: 1px solid var(--grid); cursor: auto }
.lanes { position: relative; display: flex } .lanes b { width: var(--lane); font-size: 12px; line-height: 14px; padding: 5px 2px; text-align: center; overflow: hidden; text-overflow: ellipsis }
.lane { width: var(--lane); display: grid; grid-template-rows: 12px 1fr; justify-items: center } .lane i { border-left: 1px solid var(--life) }
.lane .down { border-left: 1px dotted var(--bad) } .lane .open { border-left: 7px solid var(--core) } .lane .waiting { border-left: 7px solid var(--odds) }
.arrow, .dot { position: absolute; top: 11px; left: calc((var(--from) + .5) * var(--lane)) }
.dot { width: 8px; height: 8px; margin: -3px -4px; border-radius: 50%; background: var(--stroke) }
.arrow { width: calc(var(--span) * var(--lane) - 5px); border-top: 2px solid var(--stroke); transform-origin: calc(var(--span) * var(--lane) / 2) 0 }
.arrow::after { content: ''; position: absolute; right: -3px; top: -6px; border: 5px solid transparent; border-left: 8px solid var(--stroke); border-right: 0 }
.arrow.left { transform: scaleX(-1) } .response .arrow { border-top-style: dashed } .arrow.lost { width: calc((var(--span) - .5) * var(--lane)) }
.arrow.lost::after { content: '×'; border: 0; right: -13px; top: -14px; font-size: 20px; font-weight: 700; color: var(--bad) }
.step.request, .step.statement { --stroke: var(--accent) } .step.bad { --stroke: var(--bad) } .step.wait { --stroke: var(--odds) }
.text { display: flex; flex-wrap: wrap; gap: 0 8px; padding: 3px 8px; font: 12px/18px var(--mono); min-width: 0 }
.text > * { max-width: 100%; overflow: hidden; text-overflow: ellipsis; white-space: nowrap } .request .title, .operation .title { font-weight: 600 }
.text .preview, .text .result { flex: 1 1 24ch; max-width: max-content }
.preview, .repeats, .source, .log .title, .phase .title, .fold button.link { color: var(--muted) } .result { color: var(--good) } .source { font-size: 12px }
.problem, .fault .title { font: 600 12px/18px system-ui, sans-serif; color: var(--bad); white-space: normal } .wait .problem, .fault .title { color: var(--unsure) }
.text .mark { font: 600 12px/18px system-ui, sans-serif; background: var(--new); border-radius: 3px; padding: 0 6px }
.activity #why:has(.finding) { display: block; max-height: 46vh } #why:has(.finding) :is(#because-part, #cause-part, #needs, #sections-part) { display: none }
.activity #why .finding { display: grid; grid-template-columns: minmax(0, 3fr) minmax(0, 2fr); gap: 0 18px }
.verbatim { list-style: none; margin-left: -16px } .change { color: var(--accent) } #sections summary { font-weight: 600 } #sections .note { font-weight: 400 }
.phase .title { font-style: italic } .step.phase { box-shadow: inset 0 1px var(--grid) } .step.fold { line-height: 16px; font-size: 11px } .fold button { justify-self: start; margin-left: 7px }
`

/** The colour variables have the names that `reports/timeline/painting.ts` uses. */
export const RUN_PAGE_STYLE = `
:root { color-scheme: light dark; --mono: ui-monospace, Menlo, Consolas, 'DejaVu Sans Mono', monospace;
  --paper: #fff; --ink: #1a1d21; --muted: #5d636d; --grid: #e2e5ea; --panel: #f5f6f9;
  --ok: #b9c7d8; --fail: #d9dbdf; --info: #e5d9b4; --core: #7aa7e8; --accent: #2560bd; --stuck: #e5806f; --point: #6d7685;
  --on-bar: #10151c; --good: #237537; --bad: #c3262c; --unsure: #8a5900; --life: #c4cad3; --lead: #7d4fc4;
  --message: #7c8799; --lost: #c3262c; --band: #f9dfdc; --fault: #f0b3ac; --odds: #e99a58; --select: #dfeafc; --new: #ffe9a6 }
@media (prefers-color-scheme: dark) { :root { --paper: #14161a; --ink: #eceef1; --muted: #a3a9b4; --grid: #2c3037;
  --panel: #1c1f25; --ok: #47586e; --fail: #3c4048; --info: #5e5330; --core: #3f74c4; --accent: #7db0f8; --stuck: #b5493a; --point: #99a2b1;
  --on-bar: #f4f6f8; --good: #67c57a; --bad: #ff8a80; --unsure: #f1a10d; --life: #474d57; --lead: #b48cf2;
  --message: #8490a3; --lost: #ff8a80; --band: #3d2224; --fault: #74393a; --odds: #b8692a; --select: #22344f; --new: #5d4a10 } }
* { box-sizing: border-box } [hidden] { display: none !important }
body { margin: 0; height: 100vh; background: var(--paper); color: var(--ink); font: 13px/1.4 system-ui, sans-serif;
  display: grid; grid-template: auto minmax(0, 1fr) auto / minmax(230px, 21%) minmax(0, 1fr) minmax(250px, 34%) }
header { grid-column: 1 / -1; padding: 9px 14px 7px; border-bottom: 1px solid var(--grid); display: flex;
  flex-wrap: wrap; justify-content: space-between; gap: 2px 18px; align-items: baseline }
h1 { font-size: 17px; margin: 0; overflow-wrap: anywhere } #verdict { padding: 1px 8px; border-radius: 4px; margin-right: 4px; color: var(--paper) }
#verdict.ok { background: var(--good) } #verdict.violated { background: var(--bad) } #verdict.unknown { background: var(--unsure) }
#figures { color: var(--muted) }
.run { width: 100%; display: flex; gap: 8px; align-items: center; min-width: 0 }
.run .menu { margin-left: auto } .run code { flex: 1 1 0; overflow: hidden; text-overflow: ellipsis; white-space: nowrap; color: var(--muted) }
code, pre, td { font: 12px/1.4 var(--mono) }
aside { overflow: auto; padding: 8px 12px; border-right: 1px solid var(--grid) } aside.right { border: 0; border-left: 1px solid var(--grid) }
h2 { font-size: 12px; margin: 12px 0 4px; color: var(--muted); font-weight: 600 } aside > :first-child, aside > :first-child h2 { margin-top: 0 }
ul { margin: 0; padding-left: 16px } li { margin: 3px 0; overflow-wrap: anywhere } p { margin: 3px 0; overflow-wrap: anywhere }
button, input, summary { font: inherit; color: inherit } summary { cursor: pointer }
button { background: var(--panel); border: 1px solid var(--grid); border-radius: 5px; padding: 2px 8px; cursor: pointer }
button:hover { border-color: var(--muted) } button[aria-pressed=true] { border-color: var(--accent); color: var(--accent) }
:focus-visible { outline: 2px solid var(--accent); outline-offset: 1px }
button.link { border: 0; background: none; padding: 0 1px; color: var(--accent); text-decoration: underline; text-underline-offset: 2px }
.card { display: grid; grid-template-columns: auto minmax(0, 1fr); gap: 0 8px; width: 100%; text-align: left; margin-bottom: 5px; padding: 5px 8px;
  background: var(--panel); border: 1px solid var(--grid); border-radius: 5px; align-items: baseline }
#conflict .card { cursor: pointer } .card > .link { font-weight: 700 } .card b { color: var(--accent) } .card span, .card small { overflow-wrap: anywhere } .card small { grid-column: 2; color: var(--muted) } #faults .card b { color: var(--bad) }
#exports { display: grid; grid-template-columns: auto auto; gap: 4px 10px; align-items: center; width: max-content; white-space: normal }
#cause-part { margin: 6px 0 8px; padding: 4px 8px; background: var(--panel); border-left: 3px solid var(--bad) } #why #cause-part h2 { margin: 0; color: var(--bad) }
#missing, #left { color: var(--unsure) } #needs, .note { color: var(--muted) } p:empty { display: none }
main { display: flex; flex-direction: column; min-width: 0 }
.bar { display: flex; flex-wrap: wrap; gap: 5px; align-items: center; padding: 6px 8px }
.bar input[type=search] { flex: 1; min-width: 150px; background: var(--panel); border: 1px solid var(--grid); border-radius: 5px; padding: 2px 8px }
.menu { position: relative; white-space: nowrap } .menu summary { list-style: none; background: var(--panel); border: 1px solid var(--grid); border-radius: 5px; padding: 2px 8px }
.menu > div { position: absolute; z-index: 3; top: 100%; right: 0; max-height: 50vh; max-width: calc(100vw - 28px); overflow: auto; background: var(--paper); border: 1px solid var(--muted); border-radius: 5px; padding: 6px 10px; min-width: 150px }
.menus { display: flex; gap: 5px } main .bar { position: relative } main .menu { position: static } main .menu > div { right: 8px }
.menu label { display: flex; gap: 6px; white-space: nowrap }
#chart { display: flex; flex-direction: column; flex: 1; min-height: 0; overflow-x: auto } #chart > * { min-width: var(--width) }
#heads { position: relative; height: 34px; border-bottom: 1px solid var(--grid); flex: none }
.head { position: absolute; top: 0; height: 33px; padding: 0 1px; border: 0; background: none; font-weight: 600; overflow: hidden; text-overflow: ellipsis; white-space: nowrap; text-align: center; line-height: 1.25 }
.head small { display: block; font-weight: 400; font-size: 10.5px; color: var(--muted); overflow: hidden; text-overflow: ellipsis }
#events { position: relative; flex: 1; overflow: auto; overflow-x: hidden; min-height: 120px }
#layer { position: sticky; top: 0; height: 0; z-index: 1 } #diagram { position: absolute; top: 0; pointer-events: none }
.line { position: absolute; left: 0; right: 0; height: 18px; line-height: 18px; white-space: nowrap; display: flex; cursor: pointer }
.line:hover { background: var(--panel) } .line[aria-selected=true] { background: var(--select) } .line.far { opacity: .35 }
.line.match .words { text-decoration: underline; text-decoration-color: var(--accent); text-decoration-thickness: 2px }
.line.violated .words { color: var(--bad); font-weight: 600 }
.flag { flex: none; padding-right: 8px; color: var(--bad) } .flag.exception { font-weight: 400; color: var(--muted) }
.time { flex: none; white-space: nowrap; padding-left: 8px; color: var(--muted); font-variant-numeric: tabular-nums; font-size: 12px } .words { overflow: hidden; text-overflow: ellipsis; padding: 0 8px 0 6px; flex: 1 }
#card { border-bottom: 1px solid var(--grid); padding-bottom: 6px; margin-bottom: 8px } #card h2 { color: var(--ink); margin: 0 0 2px }
.odds { color: var(--muted) } #card pre, #because pre { max-height: 26vh; overflow: auto }
table { border-collapse: collapse; width: 100% } th { font-size: 12px; text-align: left; font-weight: 600; overflow: hidden; text-overflow: ellipsis; white-space: nowrap; padding: 1px 4px 1px 0 }
th[scope=row] { width: 100px; max-width: 100px; font-weight: 400; color: var(--muted) } td { padding: 1px 4px 1px 0; overflow: hidden; border-top: 1px solid var(--grid); vertical-align: top }
td { white-space: nowrap; padding-right: 6px; font-size: 11px; line-height: 17px } .fields h2 small { font-weight: 400; font-size: inherit }
table + table { margin-top: 6px } .fields { overflow-x: auto } .fields h2 { margin: 6px 0 0 }
.value summary { white-space: nowrap; overflow: hidden; text-overflow: ellipsis; font: 12px/1.5 var(--mono) }
pre { margin: 4px 0; white-space: pre-wrap; overflow-wrap: anywhere; background: var(--panel); padding: 4px 8px; border-radius: 4px } pre > * { display: block }
#summary { font-weight: 600; font-size: 14px } #views { margin-left: auto; white-space: nowrap } #views:not([hidden]) + .menu { margin-left: 0 }
#comparison { display: grid; gap: 3px 10px; margin: 8px 0; align-items: baseline } #comparison pre { margin: 0; max-height: 140px; overflow: auto; border-left: 3px solid }
#summary small { font-weight: 400; color: var(--muted) } .what { max-height: 4.2em; overflow: auto } .bar label { display: flex; align-items: center; gap: 3px }
.expected { color: var(--good) } .actual { color: var(--bad) }
${ACTIVITY_STYLE}
tr > th[scope=row] { border-top: 1px solid var(--grid) } mark { background: var(--new); color: inherit; border-radius: 2px; padding: 0 2px }
.part > summary { font-weight: 600; margin: 4px 0 } .rest > summary { color: var(--muted) }
#strip { grid-column: 1 / -1; position: relative; border-top: 1px solid var(--grid); min-width: 0; touch-action: pan-y; cursor: crosshair }
#lanes, #below { display: block; width: 100% } #below { height: 18px } #below.with-odds { height: 66px }
#now { position: absolute; top: 0; bottom: 0; width: 2px; margin-left: -1px; background: var(--accent); pointer-events: none }
#said { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%) } textarea { position: fixed; left: -999px }
dialog { background: var(--paper); color: var(--ink); border: 1px solid var(--muted); border-radius: 8px; max-width: min(560px, 100vw - 20px) } dialog dl { display: grid; grid-template-columns: auto 1fr; gap: 3px 14px }
dialog dt { font-weight: 600 } dialog dd { margin: 0 }
@media (max-width: 900px) {
  body { display: flex; flex-direction: column; height: auto } aside { border: 0 !important }
  .activity #why, .activity #why:has(.finding), .activity #why .finding { display: block; max-height: none }
  #events { height: 60vh; flex: none } #steps { max-height: 70vh; flex: none } #faults { max-height: 40vh; overflow: auto }
  aside.right { order: 1 } .step { min-width: min-content } }
@media (max-width: 600px) {
  .run { flex-wrap: wrap } .run code { min-width: 55% } #steps { --lane: clamp(36px, 32vw / var(--lanes), 72px) }
  .step { grid-template-columns: 48px calc(var(--lanes) * var(--lane)) minmax(180px, 1fr); padding: 0 }
  .step .source { display: none } .text > * { white-space: normal; overflow-wrap: anywhere }
  .text .preview, .text .result { display: -webkit-box; -webkit-box-orient: vertical; -webkit-line-clamp: 3 } }
`
