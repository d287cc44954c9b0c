import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { check } from '../../../checks/linearizability/linearizable.ts'
import { casRegister } from '../../../checks/models/cas-register.ts'
import { executeRun, runInTurns } from '../../../explore/run/run.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { readToken } from '../../../runner/tokens/token.ts'
import { runTo, simulate, simulationTest } from '../../../runner/vitest/index.ts'
import {
  callSite,
  describeDoubt,
  SimulationFailure,
  storyOfTest,
  violationMessage,
} from '../../../runner/vitest/failure.ts'
import { simulate as run, sweepInTest } from '../../../runner/vitest/simulate.ts'
import { echo, neverHappens } from './echo.ts'
import { inHistory } from '../../../checks/property.ts'
import { STRATEGY_NAMES } from '../../../explore/strategies/names.ts'

simulationTest('a scenario without violations passes', echo(), { runs: 20 })
simulationTest('a planted bug is found', echo(), { bug: 'restarts', expectFail: true })

const failsFromSeedThree = {
  ...echo({ defaults: { operations: 2 }, faults: { kinds: [] }, operation: (random) => random.float() }),
  properties: () => [
    inHistory('p', (history) => (history.some(({ input }) => input === thirdInput) ? { summary: 'found' } : undefined)),
  ],
}
const thirdInput: unknown = planRun(failsFromSeedThree, 3, failsFromSeedThree.defaults).operations[0]!.input
simulationTest('expectFail keeps searching beyond the requested number of runs', failsFromSeedThree, {
  runs: 2,
  expectFail: true,
})

const site = callSite(callSite)

describe('simulate', () => {
  test('stops at the first failure, shrinks it and returns a token that replays it', async () => {
    const scenario = echo()
    const summary = await simulate(scenario, { bug: 'restarts' })
    expect(summary).not.toBeOk()
    const [failure] = summary.failures
    expect(summary.runs).toBe(failure!.run)
    expect(failure!.shrunk!.plan.faults).toHaveLength(1)
    const replayed = executeRun(scenario, readToken(scenario, failure!.token).plan)
    expect(replayed.traceHash).toBe(failure!.shrunk!.result.traceHash)
    expect(replayed.violations[0]!.property).toBe('no server was restarted')
  })

  // The strategy `long` needs the property `bounded`, with which it is tested. `aftermath` is for async nodes.
  test.each(STRATEGY_NAMES.filter((name) => name !== 'long' && name !== 'aftermath'))(
    'takes the strategy %s, as the command does',
    async (strategy) => {
      expect(await simulate(echo(), { runs: 2, strategy })).toMatchObject({ passes: [{ strategy, runs: 2 }] })
    },
  )

  test('honours PETREL_SEED and PETREL_RUNS', async () => {
    vi.stubEnv('PETREL_SEED', '5')
    vi.stubEnv('PETREL_RUNS', '3')
    const { firstSeed, runs } = await simulate(echo())
    vi.unstubAllEnvs()
    expect([firstSeed, runs]).toEqual([5, 3])
  })

  test('yields to the event loop, even with fake timers', async () => {
    vi.useFakeTimers()
    const order: string[] = []
    const running = simulate(echo(), { runs: 1 }).then(() => order.push('simulated'))
    await Promise.resolve()
    order.push('others')
    vi.useRealTimers()
    await running
    expect(order).toEqual(['others', 'simulated'])
  })

  test('yields during a run, and interleaving another run does not change the trace', () => {
    const scenario = echo({ defaults: { operations: 1000, durationMs: 20_000 } })
    const plans = [1, 2].map((seed) => planRun(scenario, seed, scenario.defaults))
    const [one, other] = plans.map((plan) => runInTurns(scenario, plan))
    let turns = 0
    let hash: string | undefined
    for (; hash === undefined; turns++) {
      other!.next()
      const { done, value } = one!.next()
      if (done === true) hash = value.traceHash
    }
    expect(turns).toBeGreaterThan(5)
    expect(hash).toBe(executeRun(scenario, plans[0]!).traceHash)
  })

  test('stops mid-run when the test is aborted', async () => {
    const scenario = echo({ defaults: { operations: 1_000_000, durationMs: 1e9 } })
    const given = run(scenario, { runs: 1 }, 'abc1234', AbortSignal.timeout(100))
    await expect(given).rejects.toThrow('timeout')
  })

  test('lists the available bugs when given an unknown one', async () => {
    await expect(simulate(echo(), { bug: 'R2' })).rejects.toThrow(
      'echo has no planted bug "R2". Available bugs: restarts.',
    )
  })

  test('reports a violation that does not repeat as non-determinism', async () => {
    let checks = 0
    const flaky = inHistory('p', () => (++checks === 4 ? { summary: 'once' } : undefined))
    await expect(simulate(echo({ properties: [flaky] }))).rejects.toThrow(/not deterministic: seed 0x2 violated "p"/)
  })

  test('names the handler that is not deterministic', async () => {
    let calls = 0
    const scenario = echo({
      server: () => ({
        start: () => ({}),
        onMessage: (_state, ctx, from, message) =>
          ctx.send(from, { type: 'said', id: message.id, restarted: calls++ > 60 }),
      }),
    })
    await expect(simulate(scenario)).rejects.toThrow(/echo is not deterministic: seed 0x1 .* handling say from c\d/)
  })
})

describe('the message of a failed simulation test', () => {
  test('contains the contradiction, the fault, the replay command and the seed to rerun', async () => {
    const outcome = await sweepInTest(echo(), { bug: 'restarts' }, 'abc1234')
    const { summary } = outcome
    const message = violationMessage(storyOfTest(outcome, 'abc1234', site), site)
    expect(message).toContain('echo: no server was restarted does not hold: a restarted server answered')
    expect(message).toMatch(/kill of n\d/)
    expect(message).toContain(`PETREL_REPLAY=${summary.failures[0]!.token} npx vitest run`)
    expect(message).toMatch(/PETREL_SEED=0x[0-9a-f]+ npx vitest run .*vitest\.slow\.test\.ts/)
    expect(
      Math.max(
        ...message
          .split('\n')
          .filter((line) => !line.includes('PETREL_REPLAY=v8.'))
          .map((line) => line.length),
      ),
    ).toBeLessThanOrEqual(110)
  })

  test('reports unreached coverage properties unless a single seed was requested', async () => {
    const summary = await simulate(echo({ properties: [neverHappens] }), { runs: 2 })
    expect(describeDoubt(summary)).toContain('not reached in 2 runs: "pigs fly"')
    vi.stubEnv('PETREL_SEED', '1')
    onTestFinished(() => void vi.unstubAllEnvs())
    expect(describeDoubt(await simulate(echo({ properties: [neverHappens] })))).toBeUndefined()
  })

  test('reports an unknown verdict when too few operations succeeded', async () => {
    const summary = await simulate(echo({ evidence: 1, network: { loss: 0.5 } }), { runs: 2 })
    expect(describeDoubt(summary)).toContain('echo: the verdict is unknown: no evidence')
  })

  test("has a stack trace that points to the user's file", () => {
    const { stack } = new SimulationFailure('wet', site)
    expect(stack!.split('\n')[0]).toBe('SimulationFailure: wet')
    expect(stack!.split('\n')[1]).toContain('vitest.slow.test.ts')
  })
})

describe('the matchers', () => {
  const operation = { process: 'c1', invokedAtMs: 0, returnedAtMs: 1, outcome: 'ok' as const }
  const ok = check([{ ...operation, id: 0, input: { action: 'read' }, output: null }], casRegister)
  const violated = check([{ ...operation, id: 0, input: { action: 'read' }, output: 9 }], casRegister)
  const unknown = { verdict: 'unknown' as const, steps: 5, reason: 'undecided after 5 steps' }

  test('toBeOk passes only for an ok verdict', () => {
    expect(ok).toBeOk()
    expect(unknown).not.toBeOk()
    expect(() => expect(unknown).toBeOk()).toThrow('the verdict is unknown: undecided after 5 steps')
    expect(() => expect(violated).toBeOk()).toThrow(/the verdict is violated\nlinearizable: /)
  })

  test('toHaveNoViolation also passes for an unknown verdict', () => {
    expect(ok).toHaveNoViolation()
    expect(unknown).toHaveNoViolation()
    expect(violated).not.toHaveNoViolation()
  })

  test('accept a run result', () => {
    const scenario = echo()
    expect(executeRun(scenario, planRun(scenario, 1, scenario.defaults))).toBeOk()
  })

  test('reject a value without a verdict', () => {
    expect(() => expect(42).toBeOk()).toThrow('toBeOk expects the result of check()')
  })
})

describe('a breakpoint', () => {
  test('stops at the event, from a seed and from a token', async () => {
    const scenario = echo()
    const world = runTo(scenario, 3, 50)
    // The trace also includes entries recorded while the event was handled.
    const { events } = world.trace!
    expect([events[49]!.number, events.at(-1)!.atUs]).toEqual([50, events[49]!.atUs])
    expect(world.state('n1')).toEqual({ restarted: false })
    world.step()
    expect(world.trace!.events.length).toBeGreaterThanOrEqual(50)
    const { failures } = await simulate(scenario, { bug: 'restarts' })
    const { atEvent } = failures[0]!.shrunk!.result.violations[0]!
    expect(runTo(scenario, failures[0]!.token, atEvent!).trace!.events.at(-1)!.number).toBe(atEvent)
  })

  test('is rejected if it is past the end of the run', () => {
    expect(() => runTo(echo(), 1, 1_000_000)).toThrow(/The run has \d+ events, so it cannot stop at #1000000/)
  })
})
