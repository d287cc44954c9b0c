import type { AsyncNodesTrace, ReplicaValue } from '../../sim/events/trace.ts'
import { groupsOf, type Step } from '../activity/step.ts'
import { colours, columnsOf, glyphsOf, heading, type Style } from '../text/style.ts'
import { clip, safe, wrap } from '../text/text.ts'
import { moment, plural } from '../text/words.ts'

/** A shrunk run has fewer actions. Of any other, the last ones are shown. */
const MAX_ACTIONS = 10
/** The summary has the place where longer values differ. */
const MAX_VALUE_LENGTH = 250

/** The ACTIONS section: each action, and the value of every replica when the next one begins or the run ends. */
export function actionLines(
  steps: readonly Step[],
  { actions, values }: AsyncNodesTrace,
  style: Style,
): readonly string[] {
  const begun = steps.filter(({ kind, result }) => kind === 'operation' && result === undefined)
  const shown = begun.slice(-MAX_ACTIONS)
  if (shown.length === 0) return []
  const earlier = begun.length - shown.length
  const timeWidth = moment(shown.at(-1)!.atUs / 1000).length
  const indent = ' '.repeat(timeWidth + 8)
  const about = describeActionValues(values)
  const lines = shown.flatMap(({ atUs, node, operation }, index) => {
    const call = `    ${moment(atUs / 1000).padStart(timeWidth)}  ${node} ${actions.get(operation!) ?? 'joins'}`
    const state = describeValues(values, shown[index + 1]?.event ?? Infinity, style)
    const together = `${safe(call, style)}  ${glyphsOf(style).arrow} `
    const joined = state.join('; ')
    if (state.length > 0 && together.length + joined.length <= columnsOf(style))
      return [together + colours(style).cyan(joined)]
    const stateLines = state.flatMap((text) => wrap(indent + text, columnsOf(style), indent.length + 2))
    return [
      ...wrap(safe(call, style), columnsOf(style), indent.length),
      ...stateLines.map((line) => colours(style).cyan(line)),
    ]
  })
  return [
    heading(`  ACTIONS  ${about}`, style).trimEnd(),
    ...(earlier > 0 ? [`    ... ${plural(earlier, 'earlier action')}`] : []),
    ...lines,
  ]
}

export function describeActionValues(values: readonly ReplicaValue[]): string {
  return values.length === 0 ? '' : 'each with the values before the next action, or at the end'
}

/** One entry for each different value, with the replicas that have it. */
function describeValues(values: readonly ReplicaValue[], beforeEvent: number, style: Style): readonly string[] {
  const latest = new Map(values.filter(({ event }) => event < beforeEvent).map((value) => [value.node, value]))
  return groupsOf([...latest.values()], ({ text }) => text).map((alike) => {
    const value = clip(safe(alike[0]!.text, style), MAX_VALUE_LENGTH, glyphsOf(style).ellipsis)
    return `${alike.map(({ node }) => node).join(', ')} = ${value}`
  })
}
