import { finding, judgementOf, listed } from './finding.ts'
import { hasAnswer } from '../history.ts'
import type { History, Operation } from '../history.ts'
import { identity } from './identity.ts'
import { withActions } from './input.ts'
import { asProperty } from './judge.ts'
import type { Judgement, JudgeOptions } from './judge.ts'
import { returnTime } from '../linearizability/evidence/sentences.ts'
import { counted, inWords } from '../plain.ts'
import type { HistoryProperty } from '../property.ts'

/** An operation that returns a new id. */
export interface UniqueIdsInput {
  readonly action: 'generate'
}

const NAME = 'unique-ids'

/** Checks that no id is returned twice. Operations without a response are ignored. */
export function judgeUniqueIds(history: History<any, any>, { name = NAME }: JudgeOptions = {}): Judgement {
  const generated = withActions<UniqueIdsInput>(history, 'generate')
  const answered = generated.filter(hasAnswer)
  const givenTo = new Map<unknown, Operation[]>()
  for (const operation of answered) {
    const id = identity(operation.output)
    const before = givenTo.get(id)
    if (before === undefined) givenTo.set(id, [operation])
    else before.push(operation)
  }
  const doubled = [...givenTo.values()].filter(({ length }) => length > 1)
  return judgementOf(name, history.length, doubled.length === 0 ? [] : [doubledIds(doubled)], [
    { name: 'attempted', value: generated.length },
    { name: 'acknowledged', value: answered.length },
    { name: 'given more than once', value: doubled.length },
  ])
}

/** Creates a property that checks that no id is returned twice. */
export function uniqueIds(options: JudgeOptions = {}): HistoryProperty {
  return asProperty(NAME, judgeUniqueIds, options, true, ['generate'])
}

function doubledIds(doubled: readonly (readonly Operation[])[]) {
  const [first, second] = doubled[0]! as [Operation, Operation]
  const id = inWords(first.output)
  return finding([first, second], (name) => ({
    shape: 'id given twice',
    summary: `${counted(doubled.length, 'id was', 'ids were')} given more than once: ${listed(
      doubled.map(([operation]) => operation!.output),
    )}`,
    because: [
      `${name(first)} was given ${id} at ${returnTime(first)}`,
      `However ${name(second)} was given ${id} too, at ${returnTime(second)}: a contradiction`,
    ],
  }))
}
