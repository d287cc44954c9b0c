import { htmlFile } from '../charts/html-file.ts'
import { LANE_FUNCTIONS } from '../timeline/lanes.ts'
import { PAINTING_FUNCTIONS } from '../timeline/painting.ts'
import { Viewport } from '../timeline/viewport.ts'
import { DIAGRAM_FUNCTIONS } from './browser/diagram.ts'
import { CARD_FUNCTIONS } from './browser/event-card.ts'
import { EventList } from './browser/event-list.ts'
import { Filters } from './browser/filters.ts'
import { Keys } from './browser/keys.ts'
import { NodeTable } from './browser/node-table.ts'
import { before, lastUpTo } from './browser/halving.ts'
import { EventRows, StoryRows } from './browser/rows.ts'
import { RunModel } from './browser/run-model.ts'
import { RunPage } from './browser/run-page.ts'
import { Search } from './browser/search.ts'
import { Strip } from './browser/strip.ts'
import { unpack } from './unpacking.ts'
import { WHY_FUNCTIONS } from './browser/why.ts'
import type { PackedRun } from './data.ts'
import { pack } from './packing.ts'
import { RUN_PAGE_STYLE } from './style.ts'
import { ActivityView } from './browser/activity-view.ts'
import { indent } from './browser/indent.ts'

const BODY = `
<header><h1><span id="verdict"></span> <span id="title"></span></h1><span id="figures"></span>
<div class="run"><button id="copy">Copy</button><code id="replay"></code><span id="notice" role="status"></span>
<span id="views"><button id="show-activity">Activity</button> <button id="show-events">Simulator events</button></span>
<details class="menu" name="menu" id="save"><summary>Export</summary><div id="exports"></div></details></div></header>
<aside id="why" aria-label="Result"><div>
<p id="summary"></p><p id="missing"></p><!-- finding -->
<section id="cause-part"><h2>Cause</h2><div id="cause"></div></section>
<section id="comparison-part"><div id="comparison"></div></section>
<section id="conflict-part"><div id="conflict"></div></section>
<section id="because-part"><ul id="because"></ul></section>
<section id="sections-part"><div id="sections"></div></section>
</div><div>
<section id="left-part"><div id="left"></div></section>
<p id="needs"></p>
<section id="faults-part"><h2>Injected faults <span id="faults-about"></span></h2><div id="faults"></div></section>
</div></aside>
<section id="activity" aria-label="Activity">
<div class="bar"><input id="filter" type="search" placeholder="Filter by path, body, statement or service" aria-label="Filter steps">
<label><input id="unfold" type="checkbox"> Show all</label><span id="shown" role="status"></span>
<button id="activity-keys" aria-label="Keyboard shortcuts">?</button></div>
<div id="steps" tabindex="0" role="group" aria-label="Steps"></div></section>
<aside id="details" aria-label="Selected step"></aside>
<main>
<div class="bar" role="toolbar" aria-label="Event filters">
<button id="story"></button><button id="all"></button>
<input id="search" type="search" placeholder="Search: #12, node:n1" aria-label="Search events">
<span id="matches" role="status"></span>
<span class="menus"><details class="menu" name="menu" id="nodes"><summary id="nodes-title">Nodes</summary><div id="nodes-list"></div></details>
<details class="menu" name="menu" id="types"><summary id="types-title">Types</summary><div id="types-list"></div></details>
<button id="keys" aria-label="Keyboard shortcuts">?</button></span></div>
<div id="chart"><div id="heads" role="group" aria-label="Nodes of the diagram"></div>
<div id="events" role="listbox" tabindex="0" aria-label="Events">
<div id="layer"><div id="lines" role="presentation"></div><canvas id="diagram" aria-hidden="true"></canvas></div>
<div id="tall" role="presentation"></div></div></div>
</main>
<aside class="right" aria-label="Selected event"><div id="card"></div><div id="states"></div></aside>
<div id="strip" aria-hidden="true"><canvas id="lanes"></canvas><canvas id="below"></canvas><div id="now"></div></div>
<div id="said" role="status" aria-live="polite"></div>
<dialog id="help" aria-label="Keyboard shortcuts"><dl class="of-activity">
<dt>j k, ↓ ↑</dt><dd>Next or previous step</dd><dt>/</dt><dd>Filter the steps</dd><dt>?</dt><dd>Show this help</dd>
</dl><dl class="of-events">
<dt>j k, arrows</dt><dd>Next or previous event</dd><dt>n p</dt><dd>Next or previous search match, or step in the causal chain</dd>
<dt>1 2 …</dt><dd>Go to the end of operation T1, T2 …</dd><dt>v</dt><dd>Go to the violation</dd><dt>u</dt><dd>Go to the cause of this event</dd>
<dt>[ ]</dt><dd>Previous or next point where the failure rate was measured</dd><dt>c</dt><dd>Show only the causes and effects of this event</dd>
<dt>a</dt><dd>Switch between all events and the causal chain</dd><dt>/</dt><dd>Search; Enter finds the next match, Escape cancels</dd><dt>g G, Home End</dt><dd>First or last event</dd><dt>?</dt><dd>Show this help</dd>
</dl><form method="dialog"><button>Close</button></form></dialog>
<noscript>Enable JavaScript to view this report.</noscript>
`

/** The code whose source is embedded in the page. */
const BROWSER_CODE = [
  Viewport,
  before,
  lastUpTo,
  StoryRows,
  EventRows,
  RunModel,
  Search,
  unpack,
  indent,
  ActivityView,
  EventList,
  Filters,
  Keys,
  NodeTable,
  Strip,
  RunPage,
]

/** Vitest rewrites the imported names in a linked package. In the page they are all globals. */
const VITE_IMPORT = /\b__vi(?:te_ssr)?_import_\d+__\./g

/** The page is self-contained, so network access is blocked. */
const POLICY = "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'"

/** Renders a run as a self-contained HTML page, in chunks. `finding` is the HTML that explains one, if any. */
export function* runPageDocument(run: PackedRun, finding = '', findingStyle = ''): Generator<string> {
  const code = [
    ...LANE_FUNCTIONS,
    ...PAINTING_FUNCTIONS,
    ...DIAGRAM_FUNCTIONS,
    ...CARD_FUNCTIONS,
    ...WHY_FUNCTIONS,
    ...BROWSER_CODE,
  ]
  // The data is streamed into a placeholder, because it may exceed the maximum string length.
  const place = '<!-- data -->'
  const body = `<body id="body">${BODY.replace('<!-- finding -->', () => finding)}<script type="text/plain" id="data">${place}</script>
<script>
'use strict'
${code.map(String).join('\n').replaceAll(VITE_IMPORT, '')}
unpack(document.getElementById('data').textContent).then((run) => new Keys(new RunPage(document, window, new RunModel(run))))
</script>
</body>`
  const html = htmlFile({
    title: `${run.data.title}: ${run.data.summary}`,
    policy: POLICY,
    style: RUN_PAGE_STYLE + findingStyle,
    body,
  })
  const at = html.lastIndexOf(`${place}</script>`)
  yield html.slice(0, at)
  yield* pack(run)
  yield html.slice(at + place.length)
}
