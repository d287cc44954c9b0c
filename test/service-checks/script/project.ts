import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { installInto } from '../../cli/support/projects.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

/** The arguments of the payment test, as source code. `FIX=1` turns on the idempotency key. */
export function paymentArguments(options: string): string {
  return `{
    ${options},
    services: {
      api: { run: './src/api.ts', replicas: 2, env: { BANK: 'http://bank:3000', IDEMPOTENT: process.env.FIX ?? '' } },
      bank: { run: './test/bank.ts', faults: false },
    },
  }, async (sim) => {
    await sim.withFaults(() => fetch('http://api:3000/orders/o1/pay', { method: 'POST' }).catch(() => {}))
    await sim.settle()
    assert.ok((await (await fetch('http://bank:3000/charges')).json()).length <= 1, 'charged twice')
  }`
}

/** A project with the payment services, and their test as the scenario `payment`. */
export function paymentProject(files: Readonly<Record<string, string>> = {}): string {
  const folder = temporaryFolder({
    'package.json': '{ "type": "module" }',
    'petrel.config.ts': `import assert from 'node:assert'
      import { defineSimulation } from 'petrel/testing'
      export default defineSimulation(${paymentArguments("name: 'payment'")})`,
    ...files,
  })
  cpSync(join(import.meta.dirname, 'payment'), folder, { recursive: true })
  installInto(folder)
  return folder
}

/** The same project, whose scenario is a check of operations. */
export function operationsProject(): string {
  return paymentProject({
    'petrel.config.ts': `import { defineOperations } from 'petrel/testing'
      export default defineOperations({
        name: 'payment',
        services: { api: { run: './src/api.ts', env: { BANK: 'http://bank:3000' } }, bank: { run: './test/bank.ts' } },
        operations: { pay: () => fetch('http://api:3000/orders/o1/pay', { method: 'POST' }) },
        fakes: ['bank'],
      })`,
  })
}
