import { createReadStream, fdatasync, openSync, writeSync } from 'node:fs'
import { connect, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { parse } from 'csv-parse'
import { isInHours, isInYears, isLarge } from '../../nodes/coffee-shop/queries.ts'
import {
  type CatalogueEntry,
  menuItems,
  stores,
  type Transaction,
  type TransactionItem,
  transactionItems,
  transactions,
  users,
} from '../../nodes/coffee-shop/rows.ts'
import { Tally } from '../../nodes/coffee-shop/tally.ts'
import { type Entity, isRefused } from '../../nodes/tables/entity.ts'
import { findTables } from '../../systems/pipeline/tables/find-tables.ts'
import { type Frame, onFrames, sendFrame } from './frames.ts'

/**
 * The baseline for the pipeline: the same work in five plain processes. A client reads the files with csv-parse, a
 * gateway validates rows, a broker persists and forwards each batch, one worker filters, and another stores the rows
 * and computes the results. It does not handle crashes, multiple clients or unusual files.
 */
export interface BareChain {
  readonly gatewayPort: number
  readonly brokerPort: number
  readonly data: string
  /** Holds the files of the broker and of the storing worker. */
  readonly folder: string
}

const ENTITIES: readonly Entity<object>[] = [menuItems, stores, users, transactions, transactionItems]
const ROWS_PER_BATCH = 4_000
const MAX_IN_FLIGHT = 16

/** Frame kinds: the broker's three queues, then control frames. */
const FILTER = 1
const KEEP = 2
const ANSWER = 3
const TAKE_FROM = 4
const CONFIRM = 5

type BareBatch = readonly [table: string, rows: readonly object[]]

/** Starts each role and resolves when it is ready. The client resolves with the results. */
export const bareRoles: Readonly<Record<string, (chain: BareChain) => Promise<unknown>>> = {
  broker: async ({ brokerPort, folder }) => {
    const log = new SyncedFile(join(folder, 'log'))
    const consumers = new Map<number, Socket>()
    await listen(brokerPort, (socket) => {
      onFrames(socket, ({ kind, number, body }) => {
        if (kind === TAKE_FROM) consumers.set(number, socket)
        if (kind === TAKE_FROM || kind === CONFIRM) return
        log.append(body, () => {
          sendFrame(socket, CONFIRM, number)
          sendFrame(consumers.get(kind)!, kind, number, body)
        })
      })
    })
  },

  gateway: async ({ gatewayPort, brokerPort }) => {
    let client: Socket | undefined
    const broker = await connected(brokerPort)
    onFrames(broker, ({ kind, number, body }) => sendFrame(client!, kind, number, body))
    sendFrame(broker, TAKE_FROM, ANSWER)
    await listen(gatewayPort, (socket) => {
      client = socket
      onFrames(socket, ({ number, body }) => {
        const [table, cells] = JSON.parse(body.toString()) as readonly [string, readonly (readonly string[])[]]
        const entity = ENTITIES.find(({ name }) => name === table)
        const rows = entity === undefined ? [] : cells.map(entity.read).filter((row) => !isRefused(row))
        sendFrame(broker, FILTER, number, JSON.stringify([table, rows]))
      })
    })
  },

  'worker-1': async ({ brokerPort }) => {
    const broker = await consumer(brokerPort, FILTER, ({ number, body }) => {
      const [table, rows] = JSON.parse(body.toString()) as BareBatch
      sendFrame(broker, KEEP, number, JSON.stringify([table, table.startsWith('transaction') ? inYears(rows) : rows]))
    })
  },

  'worker-2': async ({ brokerPort, folder }) => {
    const kept = new SyncedFile(join(folder, 'kept'))
    const tally = new Tally()
    const broker = await consumer(brokerPort, KEEP, ({ number, body }) => {
      const [table, rows] = JSON.parse(body.toString()) as BareBatch
      for (const row of rows) addTo(tally, table, row)
      kept.append(body, () => {
        if (table !== '') return
        const answers = Object.entries(tally.answers()).map(([name, lines]) => [name, [...lines]])
        sendFrame(broker, ANSWER, number, JSON.stringify(Object.fromEntries(answers)))
      })
    })
  },

  client: async ({ gatewayPort, data }) => {
    const socket = await connected(gatewayPort)
    const underWay = new Set<number>()
    let sent = 0
    let resume = (): void => undefined
    const answers = new Promise<string>((resolve) => {
      onFrames(socket, ({ kind, number, body }) => {
        if (kind === ANSWER) resolve(body.toString())
        underWay.delete(number)
        resume()
      })
    })
    const give = async (table: string, rows: readonly (readonly string[])[]): Promise<void> => {
      underWay.add(++sent)
      sendFrame(socket, FILTER, sent, JSON.stringify([table, rows]))
      while (underWay.size >= MAX_IN_FLIGHT)
        await new Promise<void>((resolve) => {
          resume = resolve
        })
    }
    const { files } = findTables(
      data,
      ENTITIES.map(({ name }) => name),
    )
    for (const { name, columns } of ENTITIES)
      for (const path of files.get(name)!) for await (const rows of rowsIn(path, columns)) await give(name, rows)
    await give('', [])
    return answers
  },
}

/** Consumes a queue and acknowledges each frame after handling it. */
async function consumer(port: number, queue: number, take: (frame: Frame) => void): Promise<Socket> {
  const socket = await connected(port)
  onFrames(socket, (frame) => {
    if (frame.kind !== queue) return
    take(frame)
    sendFrame(socket, CONFIRM, frame.number)
  })
  sendFrame(socket, TAKE_FROM, queue)
  return socket
}

function listen(port: number, serve: (socket: Socket) => void): Promise<void> {
  const server = createServer({ noDelay: true }, serve)
  return new Promise((resolve) => server.listen(port, '127.0.0.1', resolve))
}

function connected(port: number): Promise<Socket> {
  const socket = connect({ port, host: '127.0.0.1', noDelay: true })
  return new Promise((resolve, reject) => {
    socket.once('error', reject)
    socket.once('connect', () => resolve(socket))
  })
}

/** An append-only file with group commit. */
class SyncedFile {
  private readonly file: number
  private waiting: (() => void)[] = []
  private isSyncing = false

  constructor(path: string) {
    this.file = openSync(path, 'w')
  }

  append(bytes: Buffer, onDurable: () => void): void {
    writeSync(this.file, bytes)
    this.waiting.push(onDurable)
    if (!this.isSyncing) this.sync()
  }

  private sync(): void {
    const durable = this.waiting
    this.waiting = []
    this.isSyncing = durable.length > 0
    if (!this.isSyncing) return
    fdatasync(this.file, (error) => {
      if (error !== null) throw error
      for (const onDurable of durable) onDurable()
      this.sync()
    })
  }
}

async function* rowsIn(
  path: string,
  columns: Entity<object>['columns'],
): AsyncGenerator<readonly (readonly string[])[]> {
  let places: readonly number[] | undefined
  let rows: (readonly string[])[] = []
  for await (const cells of createReadStream(path).pipe(parse()) as AsyncIterable<readonly string[]>) {
    if (places === undefined) places = columns.map(([name]) => cells.indexOf(name))
    else rows.push(places.map((place) => cells[place]!))
    if (rows.length < ROWS_PER_BATCH) continue
    yield rows
    rows = []
  }
  if (rows.length > 0) yield rows
}

/** Transaction ids are forwarded only when a query needs them. */
function inYears(rows: readonly object[]): readonly object[] {
  return (rows as readonly (Transaction | TransactionItem)[])
    .filter(isInYears)
    .map((row) => ('itemId' in row || (isInHours(row) && isLarge(row)) ? row : { ...row, transactionId: '' }))
}

function addTo(tally: Tally, table: string, row: object): void {
  if (table === transactions.name) tally.transaction(row as Transaction)
  else if (table === transactionItems.name) tally.item(row as TransactionItem)
  else if (table === menuItems.name) tally.menuItem(row as CatalogueEntry)
  else if (table === stores.name) tally.store(row as CatalogueEntry)
  else tally.user(row as CatalogueEntry)
}
