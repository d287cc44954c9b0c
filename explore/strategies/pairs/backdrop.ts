import { type FaultKind, FILE_RENAMED, NOTED } from '../../../sim/faults/faults.ts'
import { type Draft, toMicros, type Unnumbered } from '../../faults/draft.ts'

/** Background faults that combine with whatever the system is doing, rather than with a second fault. */
export interface Backdrop {
  readonly needs: readonly FaultKind[]
  /** The fraction of runs that include this background fault. */
  readonly share: number
  readonly faults: (draft: Draft) => readonly Unnumbered[]
}

/** Matches the longest outage of the other generators. */
const LONGEST_CUT_MS = 3_000

export const BACKDROPS: readonly Backdrop[] = [
  { needs: ['clock-skew'], share: 0.7, faults: clocksApart },
  { needs: ['delay'], share: 0.35, faults: stragglers },
  { needs: ['partition'], share: 0.5, faults: leftBehind },
  { needs: ['power-loss'], share: 0.6, faults: powerLossAtRenames },
  { needs: ['power-loss'], share: 0.5, faults: powerLossAtNotes },
  { needs: ['crash-in-output', 'power-loss'], share: 0.5, faults: powerLossWhileWriting },
  { needs: ['disk-error'], share: 0.3, faults: failingDisks },
]

/** Skews the servers' clocks relative to each other. */
function clocksApart({ servers, random, subject }: Draft): readonly Unnumbered[] {
  const maxMs = random.pick([500, 60_000, 60_000])
  return servers.map((node) => {
    const byMs = Math.round(maxMs * (2 * random.float() - 1))
    return { kind: 'clock-skew', node, byMs, atMs: 0, forMs: subject.calmAtMs }
  })
}

/** Delays many messages between servers, but none of the clients'. */
function stragglers({ servers, random, subject }: Draft): readonly Unnumbered[] {
  const delay = { shape: 'exponential', meanMs: random.pick([80, 300]) } as const
  const probability = random.pick([0.1, 0.3])
  return [{ kind: 'delay', probability, delay, from: servers, to: servers, atMs: 0, forMs: subject.calmAtMs }]
}

/** Isolates random servers in turn for long periods, while clients can still reach them. */
function leftBehind({ servers, random, subject: { calmAtMs } }: Draft): readonly Unnumbered[] {
  const turns = random.integer(2, 4)
  return Array.from({ length: turns }, (_, turn) => {
    const node = random.pick(servers)
    const groups = [[node], servers.filter((id) => id !== node)]
    const atMs = toMicros((calmAtMs * (turn + 0.2 * random.float())) / turns)
    return { kind: 'partition', groups, atMs, forMs: toMicros(Math.min(LONGEST_CUT_MS, (0.8 * calmAtMs) / turns)) }
  })
}

function powerLossAtRenames(draft: Draft): readonly Unnumbered[] {
  return powerLossAt(draft, FILE_RENAMED, 8, 0.2)
}

function powerLossAtNotes(draft: Draft): readonly Unnumbered[] {
  const { random, subject } = draft
  return (subject.menu.moments ?? []).flatMap((note) => (random.chance(0.3) ? powerLossAt(draft, note, 4, 20) : []))
}

/** Cuts each node's power during a write, including coordinators, gateways and clients. */
function powerLossWhileWriting(draft: Draft): readonly Unnumbered[] {
  return [...draft.servers, ...draft.others].map((node) => ({
    kind: 'crash-in-output',
    node,
    atMs: draft.at(),
    power: true,
    writing: true,
    restartAfterMs: 2,
  }))
}

/** For a while, any disk operation on a server may fail. */
function failingDisks(draft: Draft): readonly Unnumbered[] {
  const span = { atMs: draft.at(), forMs: 1_000 }
  return draft.servers.map((node) => ({ kind: 'disk-error', node, probability: 0.1, restartAfterMs: 5, ...span }))
}

/** Cuts power to the node that has just written the note, and restarts it before its peers notice. */
function powerLossAt({ random }: Draft, note: string, times: number, withinMs: number): readonly Unnumbered[] {
  let occurrence = 0
  return Array.from({ length: times }, () => {
    occurrence += random.integer(1, 4)
    const atMs = toMicros(withinMs * random.float())
    return { kind: 'power-loss', node: NOTED, atMs, restartAfterMs: random.pick([1, 5]), when: { note, occurrence } }
  })
}
