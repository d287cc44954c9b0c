/** The HTML report of a check: its routes, its findings, and what it left out. */
import type { TrialKind } from '../../results/operation-results.ts'
import { htmlFile } from '../../../reports/charts/html-file.ts'
import { escapeMarkup } from '../../../sim/encoding/markup.ts'
import { adviceHtml, causeHtml, FINDING_STYLE, frameHtml } from '../operations/finding-html.ts'
import { partsOf } from '../operations/parts.ts'
import { patternOf } from '../operations/patterns.ts'
import { describeGuesses, type GuessEntry } from './guesses.ts'
import { allNotesOf, type CheckFailure, type CheckReport, reportTitle, VERDICT_WORDS } from './report.ts'
import { type RouteOutcome, type RouteRow, routeRows, severityOf, totalsOf } from './routes.ts'

const TRIAL_TITLES: Readonly<Partial<Record<TrialKind, string>>> = {
  background: 'race with background work',
  delay: 'delayed step',
  lose: 'lost message',
  leak: 'repeated loss',
  lag: 'replica lag',
}

const CLASSES: Readonly<Record<RouteOutcome, string>> = {
  error: 'bad',
  warning: 'known',
  'not checked': 'known',
  'partly checked': 'known',
  known: 'known',
  passed: 'good',
  excluded: 'muted',
}

const STYLE = `
:root { color-scheme: light dark; --paper: #fff; --ink: #1c2024; --muted: #60646c; --line: #d9dbe0; --bad: #ffdbdc;
  --good: #e6f6eb; --known: #fff3c2; --link: #0d5cb6 }
@media (prefers-color-scheme: dark) { :root { --paper: #15171a; --ink: #edeef0; --muted: #a0a5ad; --line: #363a3f;
  --bad: #611623; --good: #132d21; --known: #3f2700; --link: #8cc4ff } }
body { margin: 0 auto; padding: 16px 20px; max-width: 1200px; background: var(--paper); color: var(--ink);
  font: 14px/1.5 system-ui, sans-serif; overflow-wrap: anywhere }
h1 { font-size: 20px } h2 { font-size: 16px; margin: 24px 0 4px } p { margin: 4px 0 } a { color: var(--link) }
.scroll { max-height: 60vh; overflow-y: auto; margin-top: 10px; border: 1px solid var(--line) }
table { border-collapse: collapse; width: 100% } thead th { position: sticky; top: 0; background: var(--paper); white-space: nowrap }
th, td { border-bottom: 1px solid var(--line); padding: 3px 10px; text-align: left; vertical-align: top }
tbody th { font-weight: 400; width: 42% } .number { text-align: right } summary { cursor: pointer }
.badge { border-radius: 3px; padding: 1px 7px; white-space: nowrap }
.bad { background: var(--bad); font-weight: 600 } .good { background: var(--good) } .known { background: var(--known) }
.muted { color: var(--muted) } ul { margin: 4px 0; padding-left: 20px } pre { white-space: pre-wrap; user-select: all }
.paste { user-select: all } .totals { display: flex; flex-wrap: wrap; gap: 2px 16px }
.finding { border-top: 1px solid var(--line); margin-top: 14px } .finding h2 { margin-top: 10px }
${FINDING_STYLE}`

function timelineOf({ reportPath }: CheckFailure): string | undefined {
  return reportPath && encodeURIComponent(reportPath.split(/[\\/]/).at(-1)!)
}

function badge(outcome: RouteOutcome): string {
  return `<span class="badge ${CLASSES[outcome]}">${outcome}</span>`
}

function list(items: readonly string[]): string {
  return items.length === 0 ? '' : `<ul>${items.map((item) => `<li>${escapeMarkup(item)}</li>`).join('')}</ul>`
}

function rowHtml(
  { result, failures }: CheckReport,
  { name, outcome, isReused, races, faults, findings, gaps }: RouteRow,
): string {
  const trials = result.operations.trials
    .filter(({ operation, rival }) => operation === name || rival === name)
    .map(({ kind, operation, rival, trials: count }) => {
      const race = operation === name ? `overtaken by ${rival === name ? 'itself' : rival}` : `overtakes ${operation}`
      return `${rival === undefined ? (TRIAL_TITLES[kind] ?? kind) : race}: ${count}`
    })
  const title =
    trials.length === 0
      ? escapeMarkup(name)
      : `<details><summary>${escapeMarkup(name)}</summary>${list(trials)}</details>`
  const links = findings.map((number) => {
    const failure = failures[number - 1]!
    const { finding } = failure.violation
    const label =
      finding === undefined || finding.severity === 'warning'
        ? severityOf(failure)
        : (patternOf(finding) ?? finding.check)
    return `<a href="#finding-${number}">#${number} ${label}</a>`
  })
  const reasons = gaps.map((gap) => `<div class="muted">${escapeMarkup(gap)}</div>`)
  return `<tr><th scope="row">${title}</th><td>${badge(outcome)}${isReused ? ' <span class="muted">reused</span>' : ''}</td><td class="number">${races}</td><td class="number">${faults}</td><td>${links.join(', ')}${reasons.join('')}</td></tr>`
}

function routesHtml(report: CheckReport): string {
  const rows = routeRows(report).map((row) => rowHtml(report, row))
  return `<div class="scroll" id="routes" tabindex="0"><table><thead><tr><th>${report.result.unit === 'route' ? 'Route' : 'Operation'}</th><th>Result</th>
<th class="number">Races</th><th class="number">Faults</th><th>Findings and gaps</th></tr></thead><tbody>${rows.join('\n')}</tbody></table></div>`
}

function unreachedHtml({ routeCoverage }: CheckReport): string {
  const items = list(routeCoverage?.unreached ?? [])
  return items && `<h2 id="untested">Writing routes that no test reaches</h2>${items}`
}

function guessHtml({ title, facts, offers }: GuessEntry): string {
  const options = offers.map(
    ({ sentence, code }) => `<p>${sentence} <code class="paste">${escapeMarkup(code)}</code></p>`,
  )
  return `<h2>${escapeMarkup(title)}</h2>${list(facts)}${options.join('')}`
}

function section(report: CheckReport, failure: CheckFailure, number: number): string {
  const parts = partsOf(failure.violation, report)
  const timeline = failure.reportPath === undefined ? '' : `<a href="${timelineOf(failure)}">Timeline</a> · `
  const replay = `<p>${timeline}Replay: <code class="paste">${escapeMarkup(failure.replay ?? '')}</code></p>`
  const explanation =
    causeHtml(parts) + frameHtml(parts) + adviceHtml(parts, report.recipes && encodeURI(report.recipes), replay)
  const isOpen = parts.severity === 'error' || number === 1
  return `<section class="finding"><h2 id="finding-${number}">#${number} ${badge(parts.severity)} ${escapeMarkup(parts.id)}</h2>
<details${isOpen ? ' open' : ''}><summary>${escapeMarkup(parts.headline)}</summary>${explanation}</details></section>`
}

export function reportPage(report: CheckReport): string {
  const { warnings, problems, failures } = report
  const title = `${VERDICT_WORDS[report.verdict]} ${reportTitle(report)}`
  const totals = totalsOf(report).map(([label, text]) => `<span><b>${label}</b> ${escapeMarkup(text)}</span>`)
  const body = `<body><h1>${escapeMarkup(title)}</h1><div class="totals">${totals.join('')}<a href="#notes">Masks and limits</a></div>
${routesHtml(report)}${list([...problems, ...warnings])}
${failures.map((failure, index) => section(report, failure, index + 1)).join('\n')}
${describeGuesses(report).map(guessHtml).join('')}${unreachedHtml(report)}<h2 id="notes">Masks and limits</h2>${list(allNotesOf(report))}</body>`
  return htmlFile({ title, policy: "default-src 'none'; style-src 'unsafe-inline'", style: STYLE, body })
}
