import type { Coverage } from '../explore/coverage.ts'
import { htmlFile } from './charts/html-file.ts'
import { escapeMarkup } from './charts/markup.ts'
import { coverageLines } from './coverage.ts'
import { readableStory } from './failure/readable-story.ts'
import type { Story } from './failure/story.ts'
import { COLUMNS, colours, type Style } from './text/style.ts'
import { safe, wrap } from './text/text.ts'
import { plural } from './text/words.ts'

/** The result of `checkOperations`. */
export interface OperationsReport {
  readonly name: string
  /** Worst first. Each has a replay command, and may have a timeline in the same folder as this report. */
  readonly findings: readonly Story[]
  readonly coverage: Coverage
  readonly reportPath?: string | undefined
}

const FAULT_TITLES = { lose: 'lost message', stall: 'stall', kill: 'kill', retry: 'retry', leak: 'repeated loss' }
/** These lines end with something to paste, which must not be broken. */
const PASTED = /^(.*?)((?:known|ignore|atLeastOnce): \[.*\])$/

const STYLE = `
:root { color-scheme: light dark; --paper: #fff; --ink: #1c2024; --muted: #60646c; --line: #d9dbe0; --bad: #ffdbdc;
  --good: #e6f6eb; --known: #fff3c2; --link: #0d5cb6 }
@media (prefers-color-scheme: dark) { :root { --paper: #15171a; --ink: #edeef0; --muted: #a0a5ad; --line: #363a3f;
  --bad: #611623; --good: #132d21; --known: #3f2700; --link: #8cc4ff } }
body { margin: 0 auto; padding: 16px 20px; max-width: 1200px; background: var(--paper); color: var(--ink);
  font: 14px/1.5 system-ui, sans-serif; overflow-wrap: anywhere }
h1 { font-size: 20px } h2 { font-size: 16px; margin: 24px 0 4px } p { margin: 4px 0 } a { color: var(--link) }
.scroll { overflow-x: auto } table { border-collapse: collapse; white-space: nowrap }
th, td { border: 1px solid var(--line); padding: 4px 10px; text-align: center } tbody th { text-align: left }
.bad { background: var(--bad); font-weight: 600 } .good { background: var(--good) } .known { background: var(--known) }
.muted { color: var(--muted) } ul { margin: 4px 0; padding-left: 20px } pre { white-space: pre-wrap; user-select: all }
code { user-select: all }
`

function headline({ name, findings, coverage }: OperationsReport): string {
  const trials = coverage.list('trial').reduce((sum, cell) => sum + coverage.count('trial', ...cell), 0)
  return `${name}: ${plural(findings.length, 'finding')}${trials === 0 ? '' : ` in ${plural(trials, 'trial')}`}`
}

export function operationsText(report: OperationsReport, style: Style): string {
  const colour = colours(style)
  const summary = report.coverage.summary()
  const indented = (text: string): readonly string[] =>
    PASTED.test(text) ? [`   ${safe(text, style)}`] : wrap(`   ${safe(text, style)}`, COLUMNS, 5)
  const findings = report.findings.map((story, index) => {
    const { property, summary: sentence, because } = readableStory(story).violation
    return [
      colour.bold(safe(`${index + 1}. ${property}`, style)),
      ...[`${sentence}.`, ...because].flatMap(indented),
      ...(story.reportPath === undefined ? [] : [`   Timeline: ${story.reportPath}`]),
      `   Replay: ${story.replay}`,
    ]
  })
  return [
    [
      `${colour.bold.red('FAIL')} ${safe(headline(report), style)}`,
      ...(report.reportPath ? [`  report   ${report.reportPath}`] : []),
    ],
    ...findings,
    coverageLines(
      {
        ...summary,
        statuses: [],
        exits: [],
        notes: [...summary.notes, ...summary.warnings, ...report.coverage.gaps()],
      },
      style,
    ),
  ]
    .map((lines) => `${lines.join('\n')}\n`)
    .join('\n')
}

function timelineOf({ reportPath }: Story): string | undefined {
  return reportPath && encodeURIComponent(reportPath.split(/[\\/]/).at(-1)!)
}

function grid({ coverage, findings }: OperationsReport): string {
  const names = [...new Set(coverage.list('trial').map(([name]) => name))]
  const cell = (...place: readonly string[]): string => {
    const trials = coverage.count('trial', ...place)
    const ids = coverage.list('finding', ...place).map(([id]) => id)
    const links = findings.flatMap((story, index) =>
      ids.includes(story.violation.property)
        ? `<a href="${timelineOf(story) ?? `#finding-${index + 1}`}" title="${escapeMarkup(story.violation.property)}">#${index + 1}</a>`
        : [],
    )
    if (links.length > 0) return `<td class="bad">${links.join(' ')}</td>`
    if (ids.length > 0) return '<td class="known">known</td>'
    return trials === 0 ? '<td class="muted">–</td>' : `<td class="good">${trials} ok</td>`
  }
  const faults = Object.keys(FAULT_TITLES)
  const heads = [...names, ...Object.values(FAULT_TITLES)].map((title) => `<th scope="col">${escapeMarkup(title)}</th>`)
  const rows = names.map((name) => {
    const cells = [...names.map((other) => cell(name, 'race', other)), ...faults.map((fault) => cell(name, fault, ''))]
    return `<tr><th scope="row">${escapeMarkup(name)}</th>${cells.join('')}</tr>`
  })
  return `<div class="scroll"><table><thead><tr><th rowspan="2">Operation</th><th colspan="${names.length}">is overtaken by</th>
<th colspan="${faults.length}">meets a fault</th></tr><tr>${heads.join('')}</tr></thead><tbody>${rows.join('\n')}</tbody></table></div>
<p class="muted">A finding links to its timeline. A dash means that there was nothing to try.</p>`
}

export function operationsPage(report: OperationsReport): string {
  const list = (lines: readonly string[]): string =>
    `<ul>${lines.map((line) => `<li>${escapeMarkup(line).replace(PASTED, '$1<code>$2</code>')}</li>`).join('')}</ul>`
  const sections = report.findings.map((story, index) => {
    const { property, summary, because } = readableStory(story).violation
    const link = story.reportPath === undefined ? '' : ` <a href="${timelineOf(story)}">Timeline</a>`
    return `<h2 id="finding-${index + 1}">#${index + 1} ${escapeMarkup(property)}</h2><p>${escapeMarkup(summary)}.${link}</p>
${list(because)}<details><summary>Replay command</summary><pre>${escapeMarkup(story.replay ?? '')}</pre></details>`
  })
  const { notes, warnings } = report.coverage.summary()
  const title = headline(report)
  const body = `<body><h1>${escapeMarkup(title)}</h1>${grid(report)}${sections.join('\n')}
<h2>What was checked</h2>${list([...report.coverage.gaps(), ...warnings, ...notes])}</body>`
  return htmlFile({ title, policy: "default-src 'none'; style-src 'unsafe-inline'", style: STYLE, body })
}
