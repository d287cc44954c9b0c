/** The left panel of the screen: nodes, properties and branches. */
import type { Frame, Playback } from '../../explore/playback/playback.ts'
import type { NodeFrame } from '../../explore/playback/segment.ts'
import { type Lesson, propertyLabel } from '../../explore/session/lesson.ts'
import type { Trace } from '../../sim/events/trace.ts'
import { redactorOf } from '../activity/readable.ts'
import { detailWords } from '../text/data.ts'
import { wrap } from '../text/text.ts'
import { plural } from '../text/words.ts'
import { type Role, roleWords } from '../trace/roles.ts'
import type { Line } from './line.ts'

export interface StateView {
  readonly playback: Playback
  /** The whole trace, which is needed to decode and mask the traffic of programs. */
  readonly trace: Trace | undefined
  readonly event: number
  /** The selected node. */
  readonly node: string | undefined
  /** `missing` says why a liveness property does not hold yet. */
  readonly properties: readonly { readonly name: string; readonly missing: string | undefined }[]
  readonly branches: readonly string[]
  readonly branch: number
  readonly fields: Lesson['fields']
  readonly nodeWords: Lesson['nodeWords']
  readonly areWordsBeside?: boolean | undefined
  readonly propertyLabels?: Lesson['propertyLabels']
}

/** When the panel is too short, the lines with the highest rank are left out first. */
const Rank = { essential: 0, state: 1, client: 2, property: 3, heading: 4, branch: 5, detail: 6 } as const
const MAIN_FIELDS = 6
const MAX_FIELDS = 24
/** More properties than this are counted instead of listed, because they would push the nodes off the screen. */
const MAX_LISTED_PROPERTIES = 8
const INDENT = '    '

type RankedLine = Line & { readonly rank: number }

export function statePanel(
  view: StateView,
  roles: ReadonlyMap<string, Role>,
  width: number,
  height: number,
): readonly Line[] {
  const frame = view.playback.at(view.event)
  const lines: RankedLine[] = [
    { text: 'NODES   * changed', tone: 'bold', rank: Rank.heading },
    ...frame.nodes.slice(0, height).flatMap((node, index) => nodeLines(view, node, index, roles.get(node.id))),
    ...propertyLines(view, frame, width),
    ...branchLines(view),
  ]
  const kept = new Set([...lines].sort((a, b) => a.rank - b.rank).slice(0, height))
  return lines.filter((line) => kept.has(line))
}

function nodeLines(view: StateView, node: NodeFrame, index: number, role: Role | undefined): readonly RankedLine[] {
  const isSelected = node.id === view.node
  const state = stateLines(view, node)
  const beside = view.areWordsBeside === true && view.nodeWords !== undefined ? state.shift() : undefined
  const status = node.up ? (beside?.text.trim() ?? (role === undefined ? node.role : roleWords(role))) : 'DOWN'
  const name = `${isSelected ? '>' : ' '}${index < 9 ? index + 1 : ' '} ${node.id}`
  const isIdleClient = node.role === 'client' && node.up && !isSelected && state.every(({ rank }) => rank > Rank.client)
  const heading: RankedLine = {
    text: `${name}${node.changedAt === view.event ? '*' : ' '}${status}${node.paused ? ', paused' : ''}`,
    tone: !node.up ? 'red' : isSelected ? 'bold' : beside?.tone,
    rank: isIdleClient ? Rank.client : Rank.essential,
  }
  return [heading, ...state]
}

/** A lesson's fields keep their order, so that nodes can be compared. Otherwise, those that changed come first. */
function stateLines(
  { playback, trace, event, node, fields, nodeWords }: StateView,
  { id, state }: NodeFrame,
): RankedLine[] {
  const format = (value: unknown): readonly string[] => {
    if (value === undefined) return []
    if (nodeWords !== undefined) return nodeWords(value, id)
    if (typeof value !== 'object' || value === null) return []
    const shown = Object.entries(value).filter(([name]) => fields?.includes(name) !== false)
    return shown.map(([name, field]) => detailWords(redactorOf(trace)({ [name]: field })))
  }
  const before = new Set(event === 0 ? [] : format(playback.at(event - 1).nodes.find((one) => one.id === id)?.state))
  const texts = [...format(state)]
  const isCurated = nodeWords !== undefined || fields !== undefined
  if (!isCurated) texts.sort((a, b) => Number(before.has(a)) - Number(before.has(b)))
  return texts.slice(0, MAX_FIELDS).map((text, index) => {
    const isMain = isCurated || (id === node && index < MAIN_FIELDS)
    // Adding the field's index makes all nodes lose their last fields first when rows run short.
    const rank = (isMain ? Rank.state : Rank.detail + Number(id !== node)) + index / MAX_FIELDS
    return { text: INDENT + text, tone: before.has(text) ? undefined : 'yellow', rank }
  })
}

function propertyLines(view: StateView, { broken }: Frame, width: number): readonly RankedLine[] {
  const { properties, playback, event } = view
  const violated = [...new Set(broken.map(({ property }) => property))]
  const others = properties.filter(({ name }) => !violated.some((one) => one === name || one.startsWith(`${name}(`)))
  const label = (name: string): string => propertyLabel(view.propertyLabels, name) ?? name
  const isOver = event === playback.length
  // Beside the news that the run passes, "not yet" would read as a failure.
  const pending = playback.result.verdict === 'ok' ? 'ok later' : 'not yet'
  const waiting = others.filter(({ missing }) => missing !== undefined && !isOver)
  const summary = { name: plural(others.length - waiting.length, 'property', 'properties'), missing: undefined }
  const listed = others.length > MAX_LISTED_PROPERTIES ? [summary, ...waiting] : others
  return [
    { text: 'PROPERTIES', tone: 'bold', rank: Rank.heading },
    ...violated
      .flatMap((name) => wrap(` VIOLATED ${label(name)}`, width, INDENT.length))
      .map((text): RankedLine => ({ text, tone: 'red', rank: Rank.essential })),
    ...listed.map(({ name, missing }): RankedLine => {
      if (missing !== undefined && !isOver) return { text: ` ${pending} ${label(name)}`, rank: Rank.property }
      return { text: ` ${isOver ? 'ok' : 'so far ok'} ${label(name)}`, tone: 'green', rank: Rank.property }
    }),
  ]
}

function branchLines({ branches, branch }: StateView): readonly RankedLine[] {
  if (branches.length === 1) return []
  const heading: RankedLine = { text: `BRANCH ${branch + 1} OF ${branches.length}`, tone: 'bold', rank: Rank.branch }
  const lines = branches.map((name, index): RankedLine => {
    if (index === branch) return { text: `>${name}`, tone: 'bold', rank: Rank.branch }
    return { text: ` ${name}`, rank: Rank.detail }
  })
  return [heading, ...lines]
}

/** Describes the links that are cut: as sides if the network is split cleanly, and one by one otherwise. */
export function partitionSummary({ nodes }: Frame): string | undefined {
  const cut = nodes.filter(({ cutOffFrom }) => cutOffFrom.length > 0)
  if (cut.length === 0) return undefined
  const ids = nodes.map(({ id }) => id)
  const reachable = nodes.map(({ cutOffFrom }) => ids.filter((id) => !cutOffFrom.includes(id)))
  const sides = new Map(reachable.map((side) => [`{${side.join(' ')}}`, side]))
  if ([...sides.values()].flat().length === ids.length) return `PARTITION ${[...sides.keys()].join(' | ')}`
  return `PARTITION ${cut.map(({ id, cutOffFrom }) => `${id} cannot reach ${cutOffFrom.join(' ')}`).join('; ')}`
}
