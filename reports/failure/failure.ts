import { bakedInLines } from './baked-in.ts'
import { faultSection } from './fault-section.ts'
import { causeLines, explanationOfStory } from './cause.ts'
import { conflictLines } from './conflict.ts'
import { foldSlice } from '../trace/fold.ts'
import { spaceTimeDiagram } from '../trace/space-time.ts'
import type { Story } from './story.ts'
import { columnsOf, colours, heading } from '../text/style.ts'
import type { Style } from '../text/style.ts'
import { leftAndRight, safe, wrap } from '../text/text.ts'
import { count, duration, moment, plural, seedText } from '../text/words.ts'
import { propertyLabel } from '../text/violation-words.ts'
import { type Activity, activityOf } from '../activity/readable.ts'
import { activityLines, outputLines, rowLines, sectionLines } from '../activity/terminal.ts'
import { missingFeatureLines } from './missing-features.ts'
import { readableStory } from './readable-story.ts'
import { explanationOf } from '../activity/explanation.ts'
import { quoted } from '../text/quoted.ts'
import { actionLines } from './async-actions.ts'
import { withAsyncReasons } from './async-history.ts'
import { asyncRows } from './async-messages.ts'

const MAX_VALUE_LINES = 10

/**
 * The text report of a failure: the violation and its explanation, the required faults, the relevant trace and next
 * steps. It fits the width of the style, except that a long token stays on one line for copying. Ends with a line
 * break.
 */
export function failureReport(original: Story, style: Style): string {
  const story = readableStory(original)
  const activity = activityOf(story.result?.trace)
  const explanation = activity === undefined ? [] : explanationOf(activity, story.violation)
  const asyncNodes = activity?.trace.asyncNodes
  const main = asyncNodes === undefined ? mainSections(story, style) : asyncSections(story, activity!, style)
  const sections = [
    ...main,
    ...explanation.map((section) => sectionLines(section, style)),
    story.showsOutput === true ? outputLines(story.result?.trace, style) : [],
    asyncNodes === undefined ? [] : [...replayLines(story, style), ...reportLines(story)],
    [...(story.bakedIn === undefined ? [] : bakedInLines(story.bakedIn, style)), ...nextLines(original, style)],
  ]
  return sections
    .filter((lines) => lines.length > 0)
    .map((lines) => `${lines.join('\n')}\n`)
    .join('\n')
}

type Sections = readonly (readonly string[])[]

function mainSections(story: Story, style: Style): Sections {
  return [
    [...headLines(story, style), ...replayLines(story, style), ...reportLines(story)],
    [
      ...violatedLines(story, style),
      ...comparisonLines(story, style),
      ...sourceLines(story, style),
      ...conflictLines(story, style),
    ],
    [...faultSection(story, style), ...causeLines(story, style)],
    traceLines(story, style),
  ]
}

/** The first screen is kept for the actions and the messages, so the faults and the long replay command follow them. */
function asyncSections(story: Story, activity: Activity, style: Style): Sections {
  const { steps } = activity
  const trace = activity.trace.asyncNodes!
  const explained = withAsyncReasons(story, activity)
  return [
    [
      ...headLines(story, style),
      ...missingFeatureLines(story, style),
      ...violatedLines(story, style),
      ...comparisonLines(story, style),
      ...conflictLines(explained, style),
    ],
    actionLines(steps, trace, style),
    rowLines(asyncRows(activity, story.violation), style),
    [...faultSection(story, style), ...causeLines(story, style)],
  ]
}

function headLines(story: Story, style: Style): readonly string[] {
  const colour = colours(style)
  const bug = story.bug === undefined ? '' : ` --bug ${story.bug}`
  const strategy = story.strategy === undefined ? '' : ` --strategy ${story.strategy}`
  const place =
    story.run === undefined ? '' : `  run ${count(story.run)}${story.runs === undefined ? '' : `/${count(story.runs)}`}`
  const simulated = story.result === undefined ? '' : `  sim ${duration(story.result.virtualMs)}`
  const wall = story.wallMs === undefined ? '' : `  wall ${duration(story.wallMs)}`
  const title = safe(`FAIL ${story.scenario}${bug}${strategy} > ${story.violation.property}`, style)
  const lines = wrap(title, columnsOf(style), 5)
  const last = leftAndRight(
    lines.at(-1) ?? '',
    `seed ${seedText(story.seed)}${place}${simulated}${wall}`,
    columnsOf(style),
  )
  return [...lines.slice(0, -1), ...last].map((line, index) =>
    index === 0 ? line.replace(/^FAIL/, colour.bold.red('FAIL')) : line,
  )
}

function replayLines(story: Story, style: Style): readonly string[] {
  const colour = colours(style)
  if (story.replay !== undefined) return [`  replay   ${story.replay}`, ...foundLines(story)]
  const command = `  replay   npx petrel replay ${story.token}`
  const versions = [
    story.codeHash === undefined ? '' : `code ${story.codeHash}`,
    story.version === undefined ? '' : `petrel ${story.version}`,
  ]
    .filter(Boolean)
    .join('  ')
  const comment = versions === '' ? '' : `# ${safe(versions, style)}`
  const found = foundLines(story)
  if (command.length > columnsOf(style)) {
    const note = comment === '' ? [] : [colour.dim(`           ${comment}`)]
    return ['  replay   npx petrel replay \\', story.token, ...note, ...found]
  }
  const gap = '      '
  const fits = comment !== '' && command.length + gap.length + comment.length <= columnsOf(style)
  return [
    fits ? command + gap + colour.dim(comment) : command,
    ...(fits || comment === '' ? [] : [colour.dim(`           ${comment}`)]),
    ...found,
  ]
}

function reportLines({ reportPath, result }: Story): readonly string[] {
  if (reportPath === undefined) return []
  const hasSteps = activityOf(result?.trace) !== undefined
  return [
    `  report   ${reportPath}`,
    ...(hasSteps ? [`  view     npx petrel replay ${quoted(reportPath)} --watch`] : []),
  ]
}

function foundLines({ count: times = 1, runs, fingerprint }: Story): readonly string[] {
  if (times <= 1) return []
  const among = runs === undefined ? '' : ` in ${plural(runs, 'run')}`
  const name = fingerprint === undefined ? '' : `, fingerprint ${fingerprint}`
  return [`  found    ${plural(times, 'time')}${among}${name}`]
}

function violatedLines({ violation }: Story, style: Style): readonly string[] {
  const event = violation.atEvent === undefined ? '' : `event #${violation.atEvent}, `
  const where = `(${event}T+${moment(violation.atMs)}s)`
  const title = safe(`  VIOLATED ${propertyLabel(violation)}: ${violation.summary}`, style)
  const lines = wrap(title, columnsOf(style), 4)
  const last = leftAndRight(lines.at(-1) ?? '', where, columnsOf(style))
  return [...lines.slice(0, -1), ...last].map((line, index) =>
    index === 0 ? line.replace('VIOLATED', colours(style).bold.red('VIOLATED')) : line,
  )
}

function comparisonLines({ violation: { expected, actual } }: Story, style: Style): readonly string[] {
  if (expected === undefined || actual === undefined) return []
  const colour = colours(style)
  const [left, right] = [expected, actual].map((text) =>
    text.split('\n').flatMap((line) => wrap(safe(line, style), columnsOf(style) - 14)),
  )
  const difference = [...left!, undefined].findIndex((line, index) => line !== right![index])
  // For long values, show the part where they begin to differ.
  const from = difference < MAX_VALUE_LINES ? 0 : difference - 2
  const block = (title: string, lines: readonly string[], paint: (text: string) => string): readonly string[] =>
    [
      ...(from > 0 ? ['...'] : []),
      ...lines.slice(from, from + MAX_VALUE_LINES),
      ...(lines.length > from + MAX_VALUE_LINES ? ['...'] : []),
    ].map((line, index) => `    ${(index === 0 ? title : '').padEnd(10)}${paint(line)}`)
  return [...block('Expected:', left!, colour.green), ...block('Actual:', right!, colour.red)]
}

/** Not wrapped, so that terminals can link it. */
function sourceLines({ violation: { source } }: Story, style: Style): readonly string[] {
  return source === undefined ? [] : [`    at ${safe(source, style)}`]
}

function traceLines(story: Story, style: Style): readonly string[] {
  const trace = story.result?.trace
  if (trace === undefined || trace.events.length === 0) return []
  // No event of a run is the cause of growth, so its last ones would only mislead.
  if (story.violation.property === 'bounded') return []
  const activity = activityOf(trace)
  if (activity !== undefined) return activityLines(activity.steps, story.violation, style)
  const slice = foldSlice(trace, story.violation, explanationOfStory(story))
  const shown = story.violation.operations.map((_, index) => `T${index + 1}`)
  const names = shown.length === 0 ? 'the violation' : shown.length > 4 ? `T1 to T${shown.length}` : shown.join(', ')
  const folded = slice.folded === 0 ? '' : `; ${plural(slice.folded ?? 0, 'periodic event')} folded`
  const scope = slice.folded === undefined ? `: causal past of ${names}; fault effects` : folded
  const title = `  TRACE    ${plural(slice.rows.length, 'row')} of ${plural(slice.totalEvents, 'event')}${scope}`
  const head = leftAndRight(title, story.next?.length === 0 ? '' : '--full for all', columnsOf(style))
  const [first = '', ...others] = head
  const omitted = slice.omitted === undefined ? [] : [`    and ${plural(slice.omitted, 'more related event')}`]
  if (slice.foldedRows > 0) omitted.push(`    ${plural(slice.foldedRows, 'row')} of other traffic folded`)
  return [heading(first, style), ...others, ...spaceTimeDiagram(trace, slice, story.violation, style), ...omitted]
}

function nextLines(story: Story, style: Style): readonly string[] {
  const { bakedIn, shrunk, violation } = story
  // The last sampled instant before the failure rate rose.
  const open = Math.max(0, (bakedIn?.steepest?.instant ?? 0) - 1)
  const event = bakedIn?.instants[open]?.atEvent ?? violation.atEvent
  const mayShrink = story.plan?.settings.isLong !== true && (shrunk === undefined || shrunk.isCutShort === true)
  const steps = story.next ?? [
    ...(mayShrink ? ['petrel shrink TOKEN'] : []),
    ...(event === undefined ? [] : [`petrel explore TOKEN --at ${event}`]),
    ...(shrunk === undefined ? [] : ['petrel replay TOKEN --full']),
    'petrel corpus add TOKEN',
  ]
  return steps.length === 0 ? [] : joinSteps(steps, style)
}

/** Commands are never broken, so each gets its own line if they do not fit on one. */
function joinSteps(steps: readonly string[], style: Style): readonly string[] {
  const line = `  next     ${steps.join(' | ')}`
  if (line.length <= columnsOf(style)) return [heading(line, style)]
  return steps.map((step, index) => heading(`  ${(index === 0 ? 'next' : '').padEnd(9)}${step}`, style))
}
