/** Chooses the few events of state machines that the last screen has room for. */
import type { Violation } from '../../checks/verdict.ts'
import { type HistoryExplanation, listDecidingEvents } from '../../explore/explain/explanation.ts'
import { somePart } from '../../explore/explain/operation-paths.ts'
import type { Trace, TraceEvent } from '../../sim/events/trace.ts'
import { groupsOf } from '../activity/step.ts'
import { detailWords } from '../text/data.ts'
import { isCheckedAtEnd } from '../text/violation-words.ts'
import { moment } from '../text/words.ts'
import { causalGraph, causalPast, causeChain } from '../trace/causality.ts'
import { isLeading, roleChange } from '../trace/roles.ts'
import { happenedWords, noteWords, type Telling, tellingOf } from '../trace/row-words.ts'
import { listValueCarriers } from '../trace/value-path.ts'

/** One row: an event, and the other nodes that noted the same. */
export interface KeyEvent {
  readonly number: number
  readonly text: string
}

/** What ties events to a violation. */
interface Ties {
  /** The nodes that it names. */
  readonly nodes: ReadonlySet<unknown>
  /** The other words of its summary, any of which may be a value in a message. */
  readonly subjects: readonly string[]
  /** The events that its cause, or the scenario's own explanation, names. */
  readonly deciding: ReadonlySet<number>
  /** The event in which it was detected, and the nearest causes of that. */
  readonly chain: ReadonlySet<TraceEvent>
  /** The messages that carried a value which a conflicting operation read. */
  readonly carriers: ReadonlySet<TraceEvent>
  /** The distance of each event in its causal past. */
  readonly past: ReadonlyMap<number, number>
}

/** What an event scores for each tie. */
const SCORES = {
  deciding: 8,
  chain: 5,
  carrier: 3,
  subject: 3,
  end: 3,
  namedLink: 2,
  note: 2,
  newLeader: 2,
  loss: 2,
  namedNode: 1,
}
/** A note or a loss alone says too little for its row. */
const MIN_SCORE = 3
/** A message, what sent it, and one round trip before. */
const CHAIN_LENGTH = 4
/** Shorter words of a summary, such as "1" or "in", are equal to a value in a message by chance. */
const MIN_SUBJECT_LENGTH = 3
/** A word of this length, such as a path, also counts as a part of a longer key. English words are seldom as long. */
const MIN_EMBEDDED_LENGTH = 12
/** A random id or a hash. Its last characters tell it from the others. */
const LONG_ID = /\b[\da-f][\da-f-]{8,}([\da-f]{4})\b(?!\.\d)/g

/** The events in the causal past of the violation that are tied to it, the most closely tied first. */
export function listKeyEvents(
  trace: Trace,
  violation: Violation,
  explanation: HistoryExplanation | undefined,
  arrow: string,
): readonly KeyEvent[] {
  const before = trace.events.filter(({ atUs }) => atUs > 0 && atUs / 1000 <= violation.atMs)
  const ties = findTies(trace, before, violation, explanation)
  const isDirect = (event: TraceEvent): boolean =>
    ties.deciding.has(event.number) || ties.chain.has(event) || ties.carriers.has(event)
  // A lost message is in nobody's past, so its sending stands for it.
  const distanceOf = ({ kind, cause, number }: TraceEvent): number | undefined =>
    ties.past.get(kind === 'drop' ? cause : number)
  const hasNote = ({ notes }: TraceEvent): number => Number(notes.length > 0)
  const ranked = before
    .filter((event) => isTold(event, violation) && (isDirect(event) || distanceOf(event) !== undefined))
    .map((event) => ({ event, score: scoreOf(event, ties), distance: distanceOf(event) ?? 0 }))
    .filter(({ score }) => score >= MIN_SCORE)
    .sort((a, b) => b.score - a.score || hasNote(b.event) - hasNote(a.event) || a.distance - b.distance)
    .map(({ event }) => event)
  const telling = tellingOf(trace, violation)
  return groupsOf(ranked, (event) => (isDirect(event) && event.kind !== 'timer' ? event : likenessOf(event))).map(
    (alike) => {
      const event = alike[0]!
      const text = describe(event, alike, ties, telling, arrow).replaceAll(LONG_ID, '..$1')
      return { number: event.number, text: `${moment(event.atUs / 1000)}  #${event.number} ${text}` }
    },
  )
}

function findTies(
  trace: Trace,
  before: readonly TraceEvent[],
  violation: Violation,
  explanation: HistoryExplanation | undefined,
): Ties {
  const graph = causalGraph(trace)
  const words = violation.summary.split(/[\s,;()"']+/).map((word) => word.replace(/[.:]$/, ''))
  const nodes = new Set([...(violation.nodes ?? []), ...words.filter((word) => trace.nodes.includes(word))])
  const marked = before.filter(({ isKey }) => isKey === true).map(({ number }) => number)
  // A scenario that explains its own trace knows its subjects better.
  const isSelfExplained = marked.length > 0 || (trace.observations ?? []).length > 0
  const subjects = isSelfExplained ? [] : words.filter((word) => word.length >= MIN_SUBJECT_LENGTH && !nodes.has(word))
  const lastOfNodes = new Map(before.filter(({ node }) => nodes.has(node!)).map((event) => [event.node, event]))
  const returns = before.filter(({ kind, operation }) => kind === 'return' && violation.operations.includes(operation!))
  const detected = returns.at(-1) ?? (isCheckedAtEnd(violation) ? undefined : graph.event(violation.atEvent ?? 0))
  const chain = detected === undefined ? [] : [detected, ...causeChain(graph, detected, CHAIN_LENGTH - 1)]
  const targets = [...returns, ...lastOfNodes.values(), ...chain.slice(0, 1)]
  const evidence = explanation?.missed
    ? [explanation.missed]
    : (explanation?.supported ?? []).map((one) => one.evidence)
  return {
    nodes,
    subjects,
    deciding: new Set([...marked, ...evidence.flatMap(listDecidingEvents)]),
    chain: new Set(chain),
    carriers: new Set(listValueCarriers(trace, violation)),
    past: causalPast(graph, targets.length > 0 ? targets : before.slice(-1)),
  }
}

function scoreOf(event: TraceEvent, { nodes, subjects, deciding, chain, carriers }: Ties): number {
  const details = event.notes.map(({ detail }) => detail)
  const role = roleChange(event)
  const isNewLeader = role !== undefined && isLeading(role)
  // The rest of an election says nothing that its result does not.
  const hasNote = event.notes.length > 0 && (role === undefined || isNewLeader)
  const isOnNamedLink =
    event.kind === 'deliver' && event.peer !== event.node && nodes.has(event.node) && nodes.has(event.peer)
  const isOfNamedNode = nodes.has(event.node) || somePart(details, (part) => nodes.has(part))
  return (
    SCORES.deciding * Number(deciding.has(event.number)) +
    SCORES.chain * Number(chain.has(event)) +
    SCORES.carrier * Number(carriers.has(event)) +
    SCORES.subject * Number(somePart([event.body, details], (part) => isSubject(part, subjects))) +
    SCORES.end * Number(event.kind === 'exit' || event.kind === 'crash') +
    SCORES.namedLink * Number(isOnNamedLink) +
    SCORES.note * Number(hasNote) +
    SCORES.newLeader * Number(isNewLeader) +
    SCORES.loss * Number(event.kind === 'drop') +
    SCORES.namedNode * Number(isOfNamedNode)
  )
}

function isSubject(part: unknown, subjects: readonly string[]): boolean {
  if (typeof part !== 'string') return false
  return subjects.some((word) => (word.length < MIN_EMBEDDED_LENGTH ? part === word : part.includes(word)))
}

/** The faults and the conflicting operations have rows of their own. */
function isTold({ kind, node, fault, operation }: TraceEvent, { operations }: Violation): boolean {
  if (kind === 'invoke' || kind === 'return') return !operations.includes(operation!)
  return node !== undefined && kind !== 'fault' && kind !== 'heal' && !(kind === 'crash' && fault !== undefined)
}

/** One event stands for the notes of one name, or for the messages of one type on one link. Each leader has its row. */
function likenessOf(event: TraceEvent): string {
  const { kind, label, node, peer, notes } = event
  if (roleChange(event) !== undefined) return noteWords(event)
  return JSON.stringify(notes.length > 0 ? notes.map((note) => note.event) : [kind, label, node, peer])
}

function describe(
  event: TraceEvent,
  alike: readonly TraceEvent[],
  { chain }: Ties,
  telling: Telling,
  arrow: string,
): string {
  const isMessage = event.kind === 'deliver' || event.kind === 'drop'
  const happened = happenedWords(event, telling)
  if (event.notes.length > 0) {
    const note = noteWords(event)
    const writers = new Set(alike.filter((other) => noteWords(other) === note).map(({ node }) => node))
    const occasion = isMessage ? `${happened} from ${event.peer}` : happened
    return `${[...writers].join(',')}: ${note}${chain.has(event) ? ` (${occasion})` : ''}`
  }
  if (!isMessage) return `${event.node}: ${happened}`
  // A scenario's explanation may name the event that sent the message, and this row is that of its arrival.
  const fields = event.description === undefined ? detailWords(fieldsOf(event.body)) : `(sent in #${event.cause})`
  return `${event.peer} ${arrow} ${event.node}: ${happened} ${fields}`.trimEnd()
}

/** The fields of a message, or of the one that it wraps. Its label already has the types of both. */
function fieldsOf(body: unknown): unknown {
  const { type: _type, ...fields } = (body ?? {}) as Readonly<Record<string, unknown>>
  const { message, ...others } = fields
  const isWrapper = typeof message === 'object' && Object.keys(others).length === 0
  return isWrapper ? fieldsOf(message) : fields
}
