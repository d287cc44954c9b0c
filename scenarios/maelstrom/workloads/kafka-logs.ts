import type { Operation } from '../../../checks/history.ts'
import { type Finding, finding, judgementOf } from '../../../checks/judges/finding.ts'
import { inWords, samePlain } from '../../../checks/plain.ts'
import type { HistoryProperty } from '../../../checks/property.ts'
import { isFinal } from './final-reads.ts'

export type Offsets = Readonly<Record<string, number>>
export type Messages = Readonly<Record<string, readonly (readonly [offset: number, value: unknown])[]>>

export type KafkaInput =
  /** Returns the offset. */
  | { readonly action: 'send'; readonly key: string; readonly value: number }
  /** Returns a {@link Reading}. `poll` starts at the client's position, and `read all` reads the whole log. */
  | { readonly action: 'poll' | 'read all'; readonly commits?: true }
  /** Returns the offsets that it committed. */
  | { readonly action: 'commit' }
  /** Returns the previously committed offsets. */
  | { readonly action: 'assign'; readonly keys?: readonly string[] }

interface Reading {
  readonly from: Offsets
  readonly messages: Messages
}

type Ended = Operation<KafkaInput>

/** An observation of a message at an offset. `told` is the operation that observed it. */
interface Entry {
  readonly key: string
  readonly offset: number
  readonly value: unknown
  readonly told: Ended
}

const NAME = 'logs keep their messages'

/** The checks of Jepsen's Kafka workload that apply without transactions. */
export const keepsItsLogs: HistoryProperty = {
  kind: 'history',
  name: NAME,
  clientVisible: true,
  check: (history) => {
    const ended = history.filter(({ outcome }) => outcome === 'ok') as readonly Ended[]
    const entries = ended.flatMap(entriesOf)
    const logs = new Map<string, Map<number, Entry>>()
    for (const entry of entries) {
      const log = logs.get(entry.key) ?? new Map<number, Entry>()
      logs.set(entry.key, log)
      if (!log.has(entry.offset)) log.set(entry.offset, entry)
    }
    const findings = [
      twoAtOneOffset(entries, logs),
      atTwoOffsets(entries),
      ...first(ended, goesBack),
      ...first(ended, (operation) => skips(operation, logs)),
      sentOutOfOrder(ended),
      neverSent(entries, history as readonly Ended[]),
      unseen(history as readonly Ended[]),
      neverCommitted(history as readonly Ended[]),
    ]
    return judgementOf(NAME, entries.length, findings, [])
  },
}

function first(ended: readonly Ended[], look: (operation: Ended) => Finding | undefined): readonly Finding[] {
  for (const operation of ended) {
    const found = look(operation)
    if (found !== undefined) return [found]
  }
  return []
}

function entriesOf(operation: Ended): readonly Entry[] {
  const { input, output } = operation
  if (input.action === 'send')
    return [{ key: input.key, offset: output as number, value: input.value, told: operation }]
  return logsRead(operation).flatMap(({ key, messages }) =>
    messages.map(([offset, value]) => ({ key, offset, value, told: operation })),
  )
}

function logsRead({ input, output }: Ended) {
  if (input.action !== 'poll' && input.action !== 'read all') return []
  const { from, messages } = output as Reading
  return Object.entries(messages).map(([key, list]) => ({ key, from: from[key] ?? 0, messages: list }))
}

function twoAtOneOffset(
  entries: readonly Entry[],
  logs: ReadonlyMap<string, ReadonlyMap<number, Entry>>,
): Finding | undefined {
  const other = entries.find(({ key, offset, value }) => !samePlain(logs.get(key)!.get(offset)!.value, value))
  if (other === undefined) return undefined
  const { key, offset, value, told } = other
  const one = logs.get(key)!.get(offset)!
  return finding([one.told, told], (name) => ({
    shape: 'two messages at one offset',
    summary: `offset ${offset} of log ${key} has two messages: ${inWords(one.value)} and ${inWords(value)}`,
    because: [
      `${name(one.told)} was told that ${inWords(one.value)} is at offset ${offset} of log ${key}`,
      `However ${name(told)} was told that ${inWords(value)} is there: a contradiction`,
    ],
  }))
}

function atTwoOffsets(entries: readonly Entry[]): Finding | undefined {
  const places = new Map<string, Entry>()
  for (const entry of entries) {
    const { key, offset, value, told } = entry
    const name = `${key} ${inWords(value)}`
    const before = places.get(name)
    if (before === undefined) places.set(name, entry)
    else if (before.offset !== offset)
      return finding([before.told, told], (nameOf) => ({
        shape: 'a message at two offsets',
        summary: `${inWords(value)} is in log ${key} twice: at offsets ${before.offset} and ${offset}`,
        because: [
          `${nameOf(before.told)} was told that ${inWords(value)} is at offset ${before.offset} of log ${key}`,
          `However ${nameOf(told)} was told that it is at ${offset}, and it was sent only once: a contradiction`,
        ],
      }))
  }
  return undefined
}

function goesBack(operation: Ended): Finding | undefined {
  for (const { key, from, messages } of logsRead(operation)) {
    let least = from
    for (const [offset] of messages) {
      if (offset < least)
        return finding([operation], (name) => ({
          shape: 'offsets go back',
          summary: `a poll of log ${key} got offset ${offset} where ${least} or a later one was due`,
          because: [
            `${name(operation)} asked for log ${key} from offset ${from} on, and got offsets ${messages.map(([one]) => one).join(', ')}`,
          ],
        }))
      least = offset + 1
    }
  }
  return undefined
}

function skips(operation: Ended, logs: ReadonlyMap<string, ReadonlyMap<number, Entry>>): Finding | undefined {
  for (const { key, from, messages } of logsRead(operation)) {
    const got = new Set(messages.map(([offset]) => offset))
    const last = messages.at(-1)?.[0] ?? -1
    const missed = [...(logs.get(key)?.values() ?? [])].find(
      ({ offset }) => offset >= from && offset < last && !got.has(offset),
    )
    if (missed === undefined) continue
    const { offset, value, told } = missed
    return finding([told, operation], (name) => ({
      shape: 'a message was skipped',
      summary: `a poll of log ${key} went past offset ${offset}, where ${inWords(value)} is`,
      because: [
        `${name(told)} was told that ${inWords(value)} is at offset ${offset} of log ${key}`,
        `However ${name(operation)} read from ${from} to ${last} without it, so a consumer would skip it`,
      ],
    }))
  }
  return undefined
}

function sentOutOfOrder(ended: readonly Ended[]): Finding | undefined {
  const latest = new Map<string, Ended>()
  for (const send of ended) {
    if (send.input.action !== 'send') continue
    const { key } = send.input
    const before = latest.get(`${send.process} ${key}`)
    latest.set(`${send.process} ${key}`, send)
    if (before === undefined || (before.output as number) <= (send.output as number)) continue
    return finding([before, send], () => ({
      shape: 'sends go back',
      summary: `a send to log ${key} got offset ${send.output} after the same client got ${before.output}`,
      because: ['T1 returned before T2 began, so T2 must get a higher offset'],
    }))
  }
  return undefined
}

function neverSent(entries: readonly Entry[], history: readonly Ended[]): Finding | undefined {
  const sends = new Map<string, Ended>()
  for (const send of history) if (send.input.action === 'send') sends.set(`${send.input.key} ${send.input.value}`, send)
  for (const { key, value, told } of entries) {
    const send = sends.get(`${key} ${inWords(value)}`)
    if (send !== undefined && send.outcome !== 'fail') continue
    return finding([send ?? told, told], (name) => ({
      shape: 'a message that was not sent',
      summary: `a poll of log ${key} returned ${inWords(value)}, ${send ? 'whose send failed' : 'which nobody sent'}`,
      because: send ? [`${name(send)} ended with "${send.reason}", which means that it had no effect`] : [],
    }))
  }
  return undefined
}

/** Polls have no recency requirement, so it is enough that one final read returns an acknowledged message. */
function unseen(history: readonly Ended[]): Finding | undefined {
  const reads = history.filter(isFinal)
  if (reads.length === 0 || reads.some(({ outcome }) => outcome !== 'ok')) return undefined
  const seen = new Set(reads.flatMap(entriesOf).map(({ key, offset }) => `${key} ${offset}`))
  const missing = history.find(
    ({ input, output, outcome }) => input.action === 'send' && outcome === 'ok' && !seen.has(`${input.key} ${output}`),
  )
  if (missing === undefined) return undefined
  const { key, value } = missing.input as Extract<KafkaInput, { readonly action: 'send' }>
  const last = reads.reduce((one, other) => (other.returnedAtMs > one.returnedAtMs ? other : one))
  return finding([missing, last], () => ({
    shape: 'a message was lost',
    summary: `${value} in log ${key} was acknowledged, but no final poll returned it`,
    because: [
      `T1 was told that ${value} is at offset ${missing.output} of log ${key}`,
      'However T2 and the other final reads polled from offset 0, waiting up to 10 s for new messages, and never saw it',
    ],
  }))
}

function neverCommitted(history: readonly Ended[]): Finding | undefined {
  const commits = history.filter(({ input }) => input.action === 'commit' || 'commits' in input)
  const lists = history.filter(({ input, outcome }) => input.action === 'assign' && outcome === 'ok')
  const highest = new Map<string, number>()
  let next = 0
  for (const list of lists.sort((a, b) => a.returnedAtMs - b.returnedAtMs)) {
    for (; next < commits.length && commits[next]!.invokedAtMs <= list.returnedAtMs; next++) {
      const commit = commits[next]!
      // The history does not say which offsets an unsuccessful commit had.
      if (commit.outcome !== 'ok') return undefined
      const offsets =
        commit.input.action === 'commit'
          ? Object.entries(commit.output as Offsets)
          : entriesOf(commit).map(({ key, offset }) => [key, offset] as const)
      for (const [key, offset] of offsets) highest.set(key, Math.max(highest.get(key) ?? 0, offset))
    }
    // Some nodes return 0 if nothing was committed.
    const wrong = Object.entries(list.output as Offsets).find(([key, offset]) => offset > (highest.get(key) ?? 0))
    if (wrong === undefined) continue
    const [key, offset] = wrong
    return finding([list], () => ({
      shape: 'a commit that nobody made',
      summary: `offset ${offset} of log ${key} counts as committed, and nobody has committed it`,
      because: [`T1 was told that log ${key} is committed up to offset ${offset}`],
    }))
  }
  return undefined
}
