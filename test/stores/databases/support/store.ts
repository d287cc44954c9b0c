import { connect } from 'node:net'
import { fileURLToPath } from 'node:url'
import { type Document, Long, UUID } from 'bson'
import { Redis } from 'ioredis'
import { expect } from 'vitest'
import { executeRun, outsidePromises, planRun } from '../../../../index.ts'
import type { Database, Simulation } from '../../../../runner/testing/index.ts'
import { mongodbCodec } from '../../../../stores/databases/mongodb/codec.ts'
import type { DataAccess } from '../../../../stores/contract/data-access.ts'
import type { ScriptRun } from '../../../../service-checks/script/script-run.ts'
import { scriptScenario } from '../../../../service-checks/script/script-scenario.ts'
import { queryContext } from '../../../../service-checks/script/service-handle.ts'
import type { StoreQuery, StoreState } from '../../../../stores/contract/service-provider.ts'
import { accessOf, type Step } from '../../../../service-checks/script/step.ts'

/** The service `db` as checkOperations sees it. */
export interface StoreBench {
  readonly sim: Simulation
  readonly state: StoreState
  /** A further state, which knows nothing yet and so reads everything. */
  newState(): StoreState
  /** The requests that an action sends, without the routine ones. */
  stepsOf(action: () => Promise<unknown>): Promise<readonly Step[]>
  /** What the last of them does. */
  accessOf(action: () => Promise<unknown>): Promise<DataAccess>
}

function stateOf(run: ScriptRun): StoreState {
  const [provider, context] = [run.services.named('db')[0]!.plan.provider!, queryContext(run, 'db')]
  const query = async (text: string, parameters?: readonly unknown[]) =>
    await provider.query!(context, text, parameters)
  return provider.state!(query as StoreQuery, context)
}

/** Runs a body once, and returns its result. */
export async function withStore<Result>(db: Database, body: (bench: StoreBench) => Promise<Result>): Promise<Result> {
  let outcome: { result: Result } | { error: unknown } | undefined
  const script = async (sim: Simulation, run: ScriptRun): Promise<void> => {
    const newState = (): StoreState => stateOf(run)
    const stepsOf = async (action: () => Promise<unknown>): Promise<readonly Step[]> => {
      run.steps = []
      await action()
      return run.steps.filter(({ request }) => request.effect !== 'routine')
    }
    const bench = { sim, state: newState(), newState, stepsOf }
    outcome = await body({ ...bench, accessOf: async (action) => accessOf((await stepsOf(action)).at(-1)!) }).then(
      (result) => ({ result }),
      (error: unknown) => ({ error }),
    )
  }
  const scenario = scriptScenario('store', { services: { db } }, script, fileURLToPath(import.meta.url), body)
  const { violations } = await outsidePromises(() => executeRun(scenario, planRun(scenario, 1, scenario.defaults)))
  expect(violations).toEqual([])
  if ('error' in outcome!) throw outcome.error
  return outcome!.result
}

export async function redisClient(): Promise<Redis> {
  const client = new Redis({ host: 'db', lazyConnect: true }).on('error', () => {})
  await client.connect()
  return client
}

/** Sends commands as a driver would, which cannot be loaded in a test body. `{ begin: 1 }` starts a transaction. */
export function mongodbClient(): (command: Document) => Promise<unknown> {
  const [socket, codec] = [connect(27_017, 'db'), mongodbCodec('test')]
  let answer: (result: unknown) => void
  socket.on('data', (bytes: Buffer) => {
    for (const outcome of codec.decode(bytes)) answer('error' in outcome ? outcome.error.message : outcome.value)
  })
  let [transaction, transactions]: [Document, number] = [{}, 0]
  return async (command) => {
    const [name = ''] = Object.keys(command)
    if (name === 'begin') {
      const lsid = { id: new UUID('0'.repeat(32)) }
      transaction = { lsid, txnNumber: Long.fromNumber(++transactions), autocommit: false, startTransaction: true }
      return undefined
    }
    socket.write(codec.encode(name, [{ ...command, ...transaction }]))
    delete transaction['startTransaction']
    if (name.endsWith('Transaction')) transaction = {}
    return await new Promise((resolve) => (answer = resolve))
  }
}
