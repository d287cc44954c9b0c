import { describe, expect, test } from 'vitest'
import type { History, Operation } from '../../../checks/history.ts'
import { callsOf } from '../../../checks/linearizability/calls/calls-of.ts'
import { Operations } from '../../../checks/linearizability/calls/operations.ts'
import { check } from '../../../checks/linearizability/linearizable.ts'
import { impossibleRegister } from '../../../checks/linearizability/refuters/one-register.ts'
import { overwrittenValue } from '../../../checks/linearizability/refuters/overwritten.ts'
import { sumOutOfBounds } from '../../../checks/linearizability/refuters/sum-bounds.ts'
import { impossibleSumsNear } from '../../../checks/linearizability/refuters/sums-near.ts'
import { twoHolders } from '../../../checks/linearizability/refuters/two-holders.ts'
import { Problem } from '../../../checks/linearizability/search/problem.ts'
import { PromptSearch } from '../../../checks/linearizability/search/prompt.ts'
import { search } from '../../../checks/linearizability/search/search.ts'
import type { Specialist } from '../../../checks/linearizability/specialist.ts'
import { uniqueWriteGroups } from '../../../checks/linearizability/specialists/groups/register-groups.ts'
import { validate } from '../../../checks/linearizability/validate.ts'
import type { CounterInput } from '../../../checks/models/counter.ts'
import type { LockInput } from '../../../checks/models/lock.ts'
import type { MultiRegisterInput } from '../../../checks/models/multi-register.ts'
import { checkTransactions } from '../../../checks/transactions/check-transactions.ts'
import type { TransactionHistory } from '../../../checks/transactions/history/transaction.ts'
import { diceOf, playedHistory, type Play } from '../support/dice.ts'
import { groupsOfFew, groupsOfUnique } from '../support/group-plays.ts'
import { holdAgainstBruteForce } from '../support/hold-against.ts'
import { howMany } from '../support/how-many.ts'
import { stacking } from '../support/plays.ts'
import { counting, locking, registerOfFew } from '../support/repeated-plays.ts'

const rising: Play<CounterInput, number> = {
  ...counting,
  ask: (dice) =>
    dice(2) === 0 ? { action: 'read' } : { action: dice(5) ? 'add' : 'add-and-get', amount: 1 + dice(4) },
  anyAnswer: (dice) => dice(12),
}

const withForesight: Specialist = (entries, model) => {
  const { verdict, order } = search(entries, callsOf(model), { stepsLeft: Infinity }, 'with foresight')
  return verdict === 'ok'
    ? { verdict, steps: 0, order: order! }
    : { verdict: 'violated', steps: 0, core: () => entries }
}

const promptly: Specialist = (entries, model) => {
  const prompt = new PromptSearch(new Problem(new Operations(entries, callsOf(model))) as Problem)
  if (prompt.run({ stepsLeft: Infinity }) === undefined) return undefined
  return { verdict: 'ok', steps: 0, order: () => prompt.moves.follow(prompt.way()).order as typeof entries }
}

/** The first stretch reaches 50 ranks to each side, so these cut a short history at its beginning and at its end. */
const sumsNear =
  (rank: number): Specialist =>
  (entries, model) =>
    impossibleSumsNear(rank, entries, model, { stepsLeft: Infinity })

describe('agrees with brute force', () => {
  test.each([
    ['groups of registers', uniqueWriteGroups, groupsOfUnique, ['ok', 'violated']],
    ['groups with repeated values', uniqueWriteGroups, groupsOfFew, ['ok', 'violated']],
    ['one register of a group', impossibleRegister, groupsOfFew, ['violated']],
    ['an overwritten value', overwrittenValue, registerOfFew, ['violated']],
    ['two holders of a lock', twoHolders, locking, ['violated']],
    ['the bounds of a rising counter', sumOutOfBounds, rising, ['violated']],
    ['the bounds of any counter', sumOutOfBounds, counting, ['violated']],
    ['the end of a rising counter', sumsNear(56), rising, ['violated']],
    ['the beginning of any counter', sumsNear(-40), counting, ['violated']],
    ['the look-ahead of a rising counter', withForesight, rising, ['ok', 'violated']],
    ['the look-ahead of any counter', withForesight, counting, ['ok', 'violated']],
    ['the prompt search of a counter', promptly, rising, ['ok']],
    ['the prompt search of groups', promptly, groupsOfFew, ['ok']],
  ] as [string, Specialist, Play<unknown>, ('ok' | 'violated')[]][])('%s', (_, specialist, play, verdicts) => {
    const tally = holdAgainstBruteForce(specialist, play, { seed: 5, count: howMany(500), length: 11 })
    for (const verdict of verdicts) expect(tally[verdict]).toBeGreaterThan(5)
  })
})

const LENGTH = 10_000

/** About six operations overlap, and one in a hundred has an unknown outcome. */
const longHistoryOf = <Input, State>(play: Play<Input, State>) => playedHistory(play, diceOf(2), LENGTH, 100)

/** Changes the result of the first fitting operation after 70% of the history. */
function spoiled<Input>(history: History<Input>, wrongOutput: (operation: Operation<Input>) => unknown) {
  const isSuitable = (operation: Operation<Input>): boolean =>
    operation.id > 0.7 * LENGTH && operation.outcome === 'ok' && wrongOutput(operation) !== undefined
  const wrong = history.find(isSuitable)!
  return { id: wrong.id, history: history.map((one) => (one === wrong ? { ...one, output: wrongOutput(one) } : one)) }
}

function conflictIn<Input, State>(history: History<Input>, play: Play<Input, State>): readonly number[] {
  const verdict = check(history, play.model)
  return verdict.verdict === 'violated' ? verdict.violations[0]!.operations : []
}

describe('10,000 operations with unknown outcomes', () => {
  test.each([
    ['a rising counter', rising],
    ['a counter that rises and falls', counting],
    ['groups of registers', groupsOfUnique],
    ['groups with repeated values', groupsOfFew],
  ] as [string, Play<unknown>][])('pass with a valid order: %s', (_, play) => {
    const history = longHistoryOf(play)
    const verdict = check(history, play.model)
    expect(verdict.verdict === 'ok' ? validate(history, play.model, verdict.orders!) : verdict).toBeUndefined()
  })

  test('pass as transactions on registers', () => {
    const history = longHistoryOf(groupsOfUnique).map((operation) => ({
      ...operation,
      input: operation.input.accesses,
    }))
    expect(checkTransactions(history as TransactionHistory, { workload: 'rw-register' }).verdict).toBe('ok')
  })

  test.each([-25, 25, 1000])('name a read of a counter that is wrong by %i', (error) => {
    const { id, history } = spoiled(longHistoryOf(rising), ({ input, output }) =>
      input.action === 'read' ? Number(output) + error : undefined,
    )
    const conflict = conflictIn(history, rising)
    expect(conflict).toContain(id)
    expect(conflict.length).toBeLessThan(4)
  })

  test('name a read that no additions add up to', () => {
    const even = {
      ...rising,
      ask: (dice) => (dice(2) ? { action: 'read' } : { action: 'add', amount: 2 }),
    } as typeof rising
    const { id, history } = spoiled(longHistoryOf(even), ({ input, output }) =>
      input.action === 'read' ? Number(output) + 1 : undefined,
    )
    expect(conflictIn(history, even)).toContain(id)
  })

  test('name a read of one register that returns its initial value', () => {
    const { id, history } = spoiled(longHistoryOf(groupsOfFew), ({ input: { accesses } }) =>
      accesses.length === 1 && accesses[0]![0] === 'r' ? accesses : undefined,
    )
    expect(conflictIn(history, groupsOfFew)).toEqual([expect.any(Number), id])
  })

  test('name a read that sees half of a transaction', () => {
    const txn = (id: number, accesses: MultiRegisterInput['accesses']): Operation<MultiRegisterInput> => {
      const input = { action: 'txn', accesses } as const
      return { id, process: `c${id}`, input, output: accesses, outcome: 'ok', invokedAtMs: 1e6, returnedAtMs: 2e6 }
    }
    const both = (action: 'r' | 'w', x: number, y: number) => [[action, 'x', x] as const, [action, 'y', y] as const]
    const torn = [txn(-1, both('w', -1, -1)), txn(-2, both('w', -2, -2)), txn(-3, both('r', -1, -2))]
    expect(conflictIn([...longHistoryOf(groupsOfUnique), ...torn], groupsOfUnique)).toEqual([-1, -2, -3])
  })

  test('name two holders of a lock', () => {
    const history = Array.from({ length: LENGTH }, (_, id): Operation => {
      const times = { id, process: `c${id}`, invokedAtMs: 2 * id, returnedAtMs: 2 * id + 1 }
      const input = { action: id % 2 === 0 || id === 7001 ? 'acquire' : 'release', owner: `c${id >> 1}` }
      return { ...times, input, output: true, outcome: 'ok' }
    })
    const crashed = Array.from({ length: 100 }, (_, number): Operation => {
      const input = { action: 'acquire', owner: `gone${number}` }
      return {
        id: LENGTH + number,
        process: input.owner,
        input,
        invokedAtMs: 0,
        returnedAtMs: Infinity,
        outcome: 'info',
      }
    })
    expect(conflictIn([...crashed, ...history] as History<LockInput>, locking)).toEqual([7000, 7001])
  })
})

test('a long stack passes although hundreds of pops have an unknown outcome', () => {
  const unique: typeof stacking = {
    ...stacking,
    ask: (dice, value) => (dice(2) === 0 ? { action: 'push', value } : { action: 'pop' }),
  }
  const history = playedHistory(unique, diceOf(4), 32_000, 30)
  expect(check(history, unique.model, { budgetSteps: 1 }).verdict).toBe('ok')
})
