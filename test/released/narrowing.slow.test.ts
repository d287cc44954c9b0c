/** Programs that compiled with 0.3, and depend on more than each type being compatible. `npm run typecheck` checks them. */
import { expect, test } from 'vitest'
import { httpFake, mysql, postgres, type ServiceOptions, type SimulationSetup } from '../../runner/testing/index.ts'

test('a variable that began as postgres() takes mysql()', () => {
  let db = postgres()
  expect(db.replica().replicaOf).toBeDefined()
  db = mysql()
  expect(() => db.replica()).toThrow('mysql() has no read replicas')
})

test('a service without "machine" and "isFake" is a program', () => {
  const programsOf = ({ services = {} }: SimulationSetup): ServiceOptions[] =>
    Object.values(services).flatMap((service) => ('machine' in service || 'isFake' in service ? [] : [service]))
  const api = { run: './api.ts' }
  expect(programsOf({ services: { db: postgres(), bank: httpFake(), api } })).toEqual([api])
})
