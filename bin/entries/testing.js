import { createRequire } from 'node:module'
import { runInThisContext } from 'node:vm'
import built from './built.cjs'

if (built.startProblem) throw new Error(built.startProblem)

// Jest would load a copy of Petrel inside its sandbox. See load.cjs.
const isSandboxed = runInThisContext('globalThis') !== globalThis

export const {
  checkJourneys,
  checkOperations,
  defineJourneys,
  defineOperations,
  defineSimulation,
  httpFake,
  mongodb,
  mysql,
  postgres,
  rabbitmq,
  redis,
  simulation,
  SimulationFailure,
  smtp,
} = isSandboxed ? createRequire(import.meta.url)('./testing.cjs') : await import('../../dist/runner/testing/index.js')
