import { finding, judgementOf } from './finding.ts'
import type { Finding } from './finding.ts'
import type { History } from '../history.ts'
import { identity } from './identity.ts'
import { withActions } from './input.ts'
import { asProperty } from './judge.ts'
import type { Judgement, JudgeOptions } from './judge.ts'
import { entriesOf } from '../linearizability/calls/entry.ts'
import type { Entry } from '../linearizability/calls/entry.ts'
import { invocationTime, returnTime } from '../linearizability/evidence/sentences.ts'
import { counted, inWords } from '../plain.ts'
import type { HistoryProperty } from '../property.ts'

/** A read that returns a number. Each key is checked separately. */
export interface MonotonicInput {
  readonly action: 'read'
  readonly key?: unknown
}

export interface MonotonicOptions extends JudgeOptions {
  /** Whether to compare the reads of `everyone` (the default) or only those of the same `process`. */
  readonly among?: 'everyone' | 'process'
}

const NAME = 'monotonic'

/** Checks that no read returns less than a read that completed before it began. */
export function judgeMonotonic(history: History<any, any>, options: MonotonicOptions = {}): Judgement {
  const { name = NAME, among = 'everyone' } = options
  const reads = entriesOf(withActions<MonotonicInput>(history, 'read')).filter(({ output }) => output !== undefined)
  const wrong = reads.filter(({ output }) => typeof output !== 'number')
  const back = decreases(
    reads.filter(({ output }) => typeof output === 'number'),
    among,
  )
  return judgementOf(
    name,
    reads.length,
    [noNumber(wrong), wentBack(back)],
    [
      { name: 'reads', value: reads.length },
      { name: 'went back', value: back.length },
    ],
  )
}

/** Creates a property that checks that reads never decrease. */
export function monotonic(options: MonotonicOptions = {}): HistoryProperty {
  return asProperty(NAME, judgeMonotonic, options, true, ['read'])
}

type Decrease = readonly [earlier: Entry, later: Entry]

/** Pairs each read that went backwards with the highest read that had completed before it. */
function decreases(reads: readonly Entry<MonotonicInput, unknown>[], among: 'everyone' | 'process'): Decrease[] {
  const groups = new Map<unknown, Entry[]>()
  for (const read of reads) {
    const key = identity(among === 'process' ? [read.operation.process, read.input.key] : read.input.key)
    const group = groups.get(key)
    if (group === undefined) groups.set(key, [read])
    else group.push(read)
  }
  return [...groups.values()].flatMap(decreasesIn)
}

/** @param reads in the order of their invocation. */
function decreasesIn(reads: readonly Entry[]): Decrease[] {
  const byReturn = [...reads].sort((left, right) => left.returned - right.returned)
  const found: Decrease[] = []
  let next = 0
  let highest: Entry | undefined
  for (const read of reads) {
    for (; byReturn[next] !== undefined && byReturn[next]!.returned < read.invoked; next++) {
      if (highest === undefined || numberRead(byReturn[next]!) > numberRead(highest)) highest = byReturn[next]
    }
    if (highest !== undefined && numberRead(highest) > numberRead(read)) found.push([highest, read])
  }
  return found
}

function numberRead({ output }: Entry): number {
  return output as number
}

function noNumber(reads: readonly Entry[]): Finding | undefined {
  const [read] = reads
  if (read === undefined) return undefined
  return finding([read.operation], () => ({
    shape: 'no number',
    summary: `${counted(reads.length, 'read')} answered something that is no number`,
    because: [`T1 read ${inWords(read.output)}, which is not a number: a contradiction`],
  }))
}

function wentBack(decreased: readonly Decrease[]): Finding | undefined {
  const [first] = decreased
  if (first === undefined) return undefined
  const [earlier, later] = [first[0].operation, first[1].operation]
  return finding([earlier, later], (name) => ({
    shape: 'went back',
    summary: `${counted(decreased.length, 'read')} found less than one before`,
    because: [
      `${name(earlier)} read ${inWords(earlier.output)}, and returned at ${returnTime(earlier)}`,
      `However ${name(later)}, invoked at ${invocationTime(later)}, read ${inWords(later.output)}: a contradiction`,
    ],
  }))
}
