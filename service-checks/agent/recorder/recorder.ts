/** Records the requests that the applications of one thread receive, with the rows before and after each. */
import type { DatabaseAddress as StoreAddress } from '../../../stores/databases/definition.ts'
import type { DatabaseKind } from '../../journeys/format/journey.ts'
import type { Answer, Entry, Observer, Original } from '../entries/originals.ts'
import { ownFramesOf, stackHolder } from '../frames.ts'
import { type Origin, origins, state } from '../state.ts'
import type { ConnectionListener, Transaction } from './connections.ts'
import type { KeyListener } from './derived-keys.ts'
import { FixtureSource, hasSameRows, idsOf, type Snapshot } from './fixture-source.ts'
import {
  type CaptureEvent,
  hasFixtures,
  type RequestProblem,
  type Settings,
  SUFFIXES,
  type UsedStore,
} from './protocol.ts'
import { SharedFolder } from './shared-folder.ts'
import { wireFormOf } from './wire-form.ts'

/** A Node.js process of the command that has sent a request. */
interface Sender {
  readonly pid: number
  /** True if it was sent for another request, as to a fake provider. */
  readonly isService: boolean
}

interface OpenRequest {
  readonly sequence: number
  readonly startedMs: number
  readonly fakedMs: number | undefined
  readonly sender: Sender | undefined
  /** The rows that the previous request left, and those that this one found. Empty if requests overlap. */
  previous: Snapshot
  readonly before: Snapshot
  readonly usedKinds: Set<DatabaseKind>
  /** The ports of the stores that it has used, and of those that something else, such as a job, has used meanwhile. */
  readonly ownPorts: Set<number>
  readonly otherPorts: Set<number>
  isConcurrent: boolean
  readonly transactions: Set<Transaction>
  readonly mocks: Map<object, RequestProblem>
  readonly derivedKeys: string[]
}

/** Tests may replace the global clock later. */
const { now } = Date
/** A smaller difference from the real clock is that of a clock which a test has only stopped. */
const MIN_FAKED_MS = 5000
/** The packages that hold the native engine of Prisma 6 and earlier. */
const PRISMA_ENGINE = /prisma|query_engine/

export class Recorder implements Observer, ConnectionListener, KeyListener {
  private readonly folder: SharedFolder
  private readonly fixtures: FixtureSource
  private readonly requests = new WeakMap<object, OpenRequest>()
  /** Those that have no response yet. A stream that has begun is not among them, as it may stay open for other tests. */
  private readonly pending = new Set<OpenRequest>()
  private readonly stores = new Map<string, UsedStore>()
  /** The servers whose statements wait, because their rows are being read. */
  private readonly heldStatements = new Map<DatabaseKind, { readonly port: number; readonly until: Promise<void> }>()
  /** Set while rows are being read. No request starts meanwhile. */
  private reading: Promise<void> | undefined
  private latest: Snapshot = new Map()
  private count = 0
  private programJson = ''
  private readonly startVariables = Object.entries(process.env)

  constructor(settings: Settings) {
    this.folder = new SharedFolder(settings.folder)
    this.fixtures = new FixtureSource(settings, (event) => this.emit(event))
  }

  isActive(): boolean {
    return true
  }

  isServing(): boolean {
    return this.pending.size > 0
  }

  upgraded(): void {
    this.emit({ type: 'began' }, { type: 'omission', omission: 'upgrade' })
  }

  sentMail(text: string): void {
    this.emit({ type: 'mail', sequence: this.count - 1, text })
  }

  derivedKey(origin: Origin, key: Buffer): void {
    this.requests.get(origin)?.derivedKeys.push(key.toString('hex'))
  }

  /** The server may be in another process. */
  beforeHttpRequest(clientPort: number, serverPort: number): void {
    const sender: Sender = { pid: process.pid, isService: origins.getStore() !== undefined }
    this.folder.write(senderFile(clientPort, serverPort), JSON.stringify(sender))
  }

  /** A pool may first connect during a request. The rows are then read before its first statement is sent. */
  beforeStatement(address: StoreAddress, transaction: Transaction | undefined): Promise<void> | undefined {
    const { kind, port, database, user, schema } = address
    this.stores.set(kind, { kind, port, database, user, schema })
    if (!hasFixtures(address)) return undefined
    const sender = this.requests.get(origins.getStore() ?? this)
    if (transaction !== undefined) sender?.transactions.add(transaction)
    for (const open of this.pending) (open === sender ? open.ownPorts : open.otherPorts).add(port)
    const held = this.heldStatements.get(address.kind)
    if (held?.port === address.port) return held.until
    // A proxy in this thread passes on Petrel's own statements too, which must not wait for themselves.
    if (held !== undefined || this.reading !== undefined) return undefined
    const isNew = this.fixtures.use(address)
    const [first] = this.pending
    const lacksRows = isNew && first?.usedKinds.has(address.kind) === false
    first?.usedKinds.add(address.kind)
    const initial = this.fixtures.readInitialRows(address)
    if (initial === undefined && !lacksRows) return undefined
    const read = async (): Promise<void> => {
      await initial
      if (lacksRows) for (const [key, dump] of await this.fixtures.snapshot(address.kind)) first.before.set(key, dump)
      this.heldStatements.delete(address.kind)
    }
    const until = read()
    this.heldStatements.set(address.kind, { port: address.port, until })
    return until
  }

  began(original: Original): Promise<void> | undefined {
    this.emit({ type: 'began' })
    const sender = this.senderOf(original.entry)
    if (sender?.isService === true) return void this.emit({ type: 'omission', omission: 'sent by the service' })
    const [startedMs, testMs] = [now(), state.realm.Date.now()]
    const request: OpenRequest = {
      sequence: this.count++,
      startedMs,
      fakedMs: Math.abs(testMs - startedMs) < MIN_FAKED_MS ? undefined : testMs,
      sender,
      previous: new Map(),
      before: new Map(),
      usedKinds: new Set(),
      ownPorts: new Set(),
      otherPorts: new Set(),
      isConcurrent: false,
      transactions: new Set(),
      mocks: new Map(),
      derivedKeys: [],
    }
    original.onMockCall = (mock, name) => {
      // Tests silence the console, which changes no response.
      if (!request.mocks.has(mock) && Reflect.get(state.realm.console, name) === undefined)
        request.mocks.set(mock, { kind: 'mocks', name, caller: ownFramesOf(stackHolder())[0] })
    }
    this.requests.set(original, request)
    this.pending.add(request)
    if (this.pending.size > 1) for (const open of this.pending) open.isConcurrent = true
    // This may add a database.
    this.embeddedDatabase()
    if (this.pending.size > 1 || !this.fixtures.hasDatabases) return this.reading
    return this.whileReading(async () => {
      request.previous = this.latest
      for (const [kind, dump] of await this.fixtures.snapshot()) request.before.set(kind, dump)
    })
  }

  async answered(original: Original, answer: Answer): Promise<void> {
    const request = this.requests.get(original)
    if (request === undefined) return
    this.pending.delete(request)
    // What a request writes that is not recorded becomes part of the next fixture.
    if (answer.obstacle?.kind !== 'stream') await this.finish(original, request, answer)
  }

  streamEnded(original: Original, answer: Answer): void {
    const request = this.requests.get(original)
    if (request !== undefined) void this.finish(original, request, answer)
  }

  private async finish(original: Original, request: OpenRequest, answer: Answer): Promise<void> {
    const { sequence, startedMs, fakedMs, sender, before } = request
    const problems = this.problemsOf(request)
    const wasAlone = this.count === sequence + 1 && this.pending.size === 0
    const form = await wireFormOf(original, answer)
    if (typeof form === 'string') return this.emit({ type: 'omission', omission: form })
    let after: Snapshot = new Map()
    if (this.pending.size === 0 && this.fixtures.hasDatabases)
      await this.whileReading(async () => void (this.latest = after = await this.fixtures.snapshot()))
    const exchange = {
      ...form,
      sequence,
      startedMs,
      fakedMs,
      isFromSuite: sender !== undefined,
      isFromOtherProcess: sender?.pid !== process.pid,
      isProcedure: original.entry.kind === 'procedure',
      recordedWith: problems[0]?.kind,
      rowsBefore: idsOf(before),
      hasNewRows: !hasSameRows(request.previous, before),
      isConcurrent: request.isConcurrent,
      derivedKeys: request.derivedKeys,
      changedRows:
        wasAlone && !mayHaveMetJob(request) && before.size > 0 && after.size > 0 && !hasSameRows(after, before),
    }
    this.noteProgram()
    this.emit({ type: 'exchange', exchange }, ...problems.map((problem) => ({ type: 'problem', problem }) as const))
  }

  /** The worst comes first. */
  private problemsOf({ mocks, transactions, before }: OpenRequest): RequestProblem[] {
    // A framework may load the drivers of all the databases that it supports.
    const packageName = before.size === 0 && this.latest.size === 0 ? this.embeddedDatabase() : undefined
    return [
      ...([...transactions].some(({ isOpen }) => isOpen) ? [{ kind: 'open transaction' } as const] : []),
      ...(packageName === undefined ? [] : [{ kind: 'embedded database', packageName } as const]),
      ...mocks.values(),
    ]
  }

  /** Prisma's native engine talks to a server without Node's sockets, so that database is found by its variable. */
  private embeddedDatabase(): string | undefined {
    const packageName = state.obstacle?.kind === 'embedded database' ? state.obstacle.subject : undefined
    const isPrisma = PRISMA_ENGINE.test(packageName ?? '')
    return isPrisma && this.fixtures.useUrl(state.realm.process.env['DATABASE_URL']) ? undefined : packageName
  }

  private whileReading(read: () => Promise<void>): Promise<void> {
    const reading: Promise<void> = Promise.resolve(this.reading)
      .then(read)
      .finally(() => {
        if (this.reading === reading) this.reading = undefined
      })
    this.reading = reading
    return reading
  }

  private senderOf(entry: Entry): Sender | undefined {
    if (entry.kind !== 'socket') return { pid: process.pid, isService: false }
    // A Unix socket has no ports, and no browser can connect to one.
    if (entry.clientPort === undefined || entry.serverPort === undefined) return { pid: process.pid, isService: false }
    const text = this.folder.read(senderFile(entry.clientPort, entry.serverPort))
    return text === undefined ? undefined : (JSON.parse(text) as Sender)
  }

  /** The process may have loaded secrets that `petrel record` does not know. Jest gives each test file its own variables. */
  private noteProgram(): void {
    const variables = { ...state.realm.process.env }
    const firstVariables = Object.fromEntries(this.startVariables.filter(([name, value]) => variables[name] !== value))
    const program = {
      variables,
      firstVariables,
      cwd: process.cwd(),
      command: process.argv.slice(1),
      stores: [...this.stores.values()],
    }
    const json = JSON.stringify(program)
    if (json !== this.programJson) this.emit({ type: 'program', program })
    this.programJson = json
  }

  private emit(...events: readonly CaptureEvent[]): void {
    this.folder.append(SUFFIXES.events, events)
  }
}

/** A proxy in this thread also sends statements outside any request, but to another port than its clients do. */
function mayHaveMetJob({ ownPorts, otherPorts }: OpenRequest): boolean {
  return [...otherPorts].some((port) => ownPorts.size === 0 || ownPorts.has(port))
}

function senderFile(clientPort: number, serverPort: number): string {
  return `${clientPort}-${serverPort}.sender`
}
