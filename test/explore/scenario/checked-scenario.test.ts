import { describe, expect, test } from 'vitest'
import { linearizable } from '../../../checks/linearizability/linearizable.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import type { Fault } from '../../../sim/faults/faults.ts'
import { World, type WorldOptions } from '../../../sim/world.ts'
import { shippedScenarios } from '../../../runner/project/shipped-scenarios.ts'
import { echo } from '../../runner/vitest/echo.ts'

/** Bypasses the type checker, as a JavaScript user would. */
const untyped = (more: object) => (): unknown => echo(more)
const withFaults =
  (...faults: readonly object[]) =>
  (): unknown =>
    new World({ seed: 1, protocol: {}, nodes: [], faults: faults as unknown as readonly Fault[] })

describe('an invalid scenario throws an error with the field, its value and the allowed values:', () => {
  test.each([
    [{ calmAt: 60 }, 'calmAt is 60; it must be a fraction of the run, at least 0 and below 1'],
    [{ calmAt: 1 }, 'calmAt is 1; it must be a fraction'],
    [{ evidence: 30 }, 'evidence is 30; it must be a fraction'],
    [{ properties: [linearizable] }, 'properties[0] is the function linearizable; it must be a property'],
    [
      { faults: { kinds: ['partitions'] } },
      'faults.kinds[0] is "partitions" (did you mean partition?); it must be one of: loss,',
    ],
    [{ faults: { kind: ['kill'] } }, 'there is no such option (did you mean kinds?); valid options: kinds,'],
    [{ defaults: { node: 5 } }, 'defaults.node is 5, but there is no such option (did you mean nodes?)'],
    [{ network: { latencyMs: 5 } }, 'network.latencyMs is 5; it must be a range of milliseconds'],
    [{ server: {} }, 'server is an object; it must be a function'],
    [{ operation: undefined }, 'operation is missing; it must be a function'],
    [{ speed: 3 }, 'speed is 3, but there is no such option'],
  ])('%j', (more, message) => expect(untyped(more)).toThrow(message))

  test('an unknown role, when the run is planned', () => {
    const run = (faults: object) => () => planRun(echo({ faults }), 1, echo().defaults)
    expect(run({ quorumRole: 'servers' })).toThrow('quorumRole is "servers" (did you mean server?); it must be one of')
    expect(run({ roles: { kill: ['clients'] } })).toThrow('roles.kill[0] is "clients" (did you mean client?)')
  })

  test('a scenario that was not built with defineScenario', () => {
    const scenario = { ...echo(), calmAt: 60 }
    expect(() => planRun(scenario, 1, scenario.defaults)).toThrow('the scenario echo: calmAt is 60')
  })
})

describe('fault plan validation', () => {
  test.each([
    [{ kind: 'kil', atMs: 1 }, 'faults[0].kind is "kil" (did you mean kill?)'],
    [{ kind: 'kill', atMs: 1 }, 'faults[0].node is missing'],
    [{ kind: 'kill', node: 'n1' }, 'faults[0].atMs is missing'],
    [{ kind: 'kill', node: 'n1', atMs: 1, restartAfterMS: 5 }, '(did you mean restartAfterMs?)'],
    [{ kind: 'loss', atMs: 1, forMs: 5, probability: 20 }, 'probability is 20; it must be a probability from 0 to 1'],
    [{ kind: 'pause', node: 'n1', atMs: 1 }, 'faults[0].forMs is missing'],
  ])('rejects %j', (fault, message) => expect(withFaults(fault)).toThrow(message))

  test('allows custom fields on a fault', () => {
    expect(withFaults({ id: 1, kind: 'spawn', atMs: 1, index: 0, why: 'as on Monday' })).not.toThrow()
  })
})

test('World rejects unknown options', () => {
  const options = { seed: 1, protocol: {}, nodes: [], calmAt: 5 } as WorldOptions
  expect(() => new World(options)).toThrow('calmAt is 5, but there is no such option (did you mean calmAtMs?)')
})

test('a scenario object may have extra members', () => {
  const scenario = Object.assign(echo(), { owner: 'us', describe: () => 'anything' })
  expect(executeRun(scenario, planRun(scenario, 1, scenario.defaults)).verdict).toBe('ok')
})

test.each(shippedScenarios)('the built-in scenario $name is valid', async ({ name, load }) => {
  const scenario = await load()
  expect(scenario.name).toBe(name)
  expect(() => planRun(scenario, 1, scenario.defaults)).not.toThrow()
})
