import { socketTo } from '../addresses.ts'
import {
  type Connection,
  type DatabaseAddress,
  type LiveDatabase,
  prepared,
  type StoreClient,
  TIMEOUT_MS,
} from '../definition.ts'
import type { Outcome } from '../engine/driver.ts'
import { CommandTable } from './command-table.ts'
import { redisCodec } from './commands.ts'
import { Knowledge } from './knowledge.ts'
import { RedisState } from './state.ts'
import { redisSteps } from './steps.ts'

export async function connect(address: DatabaseAddress, encoding: BufferEncoding): Promise<Connection> {
  const { user, password, database } = address
  const codec = redisCodec(undefined, encoding)
  const pending: ((outcome: Outcome) => void)[] = []
  let error = new Error('Redis closed the connection.')
  const socket = socketTo(address)
  socket.setTimeout(TIMEOUT_MS, () => socket.destroy(new Error(`Redis did not answer within ${TIMEOUT_MS} ms.`)))
  socket.on('data', (bytes: Buffer) => codec.decode(bytes).forEach((outcome) => pending.shift()?.(outcome)))
  socket.on('error', (reported) => (error = reported))
  socket.on('close', () => pending.splice(0).forEach((settle) => settle({ error })))
  const query = async <Result>(command: string, parameters: readonly unknown[] = []): Promise<Result> => {
    if (socket.destroyed) throw error
    socket.write(codec.encode(command, parameters))
    const outcome = await new Promise<Outcome>((resolve) => pending.push(resolve))
    if ('error' in outcome) throw outcome.error
    return outcome.value as Result
  }
  const connection = { query, close: async () => void socket.destroy() }
  await prepared(connection, async () => {
    if (password !== undefined) await query('AUTH', user === undefined ? [password] : [user, password])
    await query('SELECT', [database])
  })
  socket.setTimeout(0)
  return connection
}

async function open(address: DatabaseAddress): Promise<LiveDatabase> {
  const text = await connect(address, 'utf8')
  const commands = await prepared(text, () => text.query<unknown[][]>('COMMAND'))
  const binary = await prepared(text, () => connect(address, 'latin1'))
  const knowledge = new Knowledge(new CommandTable(commands))
  // MONITOR would show the commands of other databases too, so every comparison reads all keys.
  const state = (): RedisState => new RedisState(knowledge, binary, 'database')
  return {
    query: text.query,
    close: () => text.close().then(binary.close),
    steps: () => redisSteps(knowledge),
    state,
    save: () => state().save(),
  }
}

export const redisClient: StoreClient = { connect: (address) => connect(address, 'utf8'), open }
