/** The public types of async nodes. Data from the network and the disk is `any`, as the result of `JSON.parse` is. */
import type { Property } from '../checks/property.ts'
import type { FaultMenu, NetworkOptions } from '../explore/scenario/scenario.ts'
import type { AnyMachine } from '../sim/machine/machine.ts'
import type { FileUrl, NodeProgramOptions } from '../nodejs/program-options.ts'

/** The type of a web global, or `any` in a project that has neither DOM nor Node.js types. */
type WebGlobal<Name extends string> = typeof globalThis extends Record<Name, infer Value> ? Value : any
type WebObject<Name extends string> =
  typeof globalThis extends Record<Name, { prototype: infer Instance }> ? Instance : any

/** What an object sees of the simulated node on which it runs. */
export interface AsyncNode {
  /** The node's name, which is also its host name. */
  readonly id: string
  /** The other nodes of this role. The newcomer knows them all, but is in none of their lists. */
  readonly peers: readonly string[]
  /** Sends a copy of plain data as a datagram, which can be lost, duplicated or reordered. */
  send(to: string, data: unknown): void
  /** Adds a listener for datagrams. */
  onMessage<Data = any>(listener: (data: Data, from: string) => unknown): void
  /** Opens a WebSocket connection to a node, given by its name or by a URL. */
  connect(to: string): NodeSocket
  /** Accepts WebSocket connections on every port. The listener gets an open socket. */
  listen(listener: (socket: NodeSocket) => unknown): void
  /** Keeps one connection to each peer, and calls the listener whenever one has opened. */
  mesh(listener: (socket: NodeSocket) => unknown): void
  /** The node's global `fetch`, for code that takes it as an option. */
  readonly fetch: WebGlobal<'fetch'>
  /** Answers HTTP requests on every port. The body of a response can be a stream. */
  serve(handler: (request: WebObject<'Request'>) => WebObject<'Response'> | Promise<WebObject<'Response'>>): void
  readonly storage: NodeStorage
  /**
   * Loads a module for this node alone, again at each start, with simulated built-in modules. A path is relative to the
   * file that defines `start`. For types, write `node.import<typeof import('yjs')>('yjs')`.
   */
  import<Module = any>(specifier: string): Promise<Module>
  /** Records an effect, for the trace and for `always`. The record outlives a crash. */
  note(event: string, detail?: unknown): void
}

/** An effect that a node has recorded with `node.note`. */
export interface NodeNote {
  readonly node: string
  readonly event: string
  readonly detail: any
}

/** The arguments of the listeners of `NodeSocket.on`, by event. */
interface SocketArguments {
  open: []
  message: [data: any, isBinary: boolean]
  close: [code: number, reason: string]
  error: [error: Error]
  ping: [data: Uint8Array]
  pong: [data: Uint8Array]
}

type SocketEvent = keyof SocketArguments

/** A `WebSocket` that also has the listeners of the package ws. Between roles, it carries any plain data. */
export interface NodeSocket {
  /** The node at the other end. */
  readonly peer: string
  /** The URL that the client opened. */
  readonly url: string
  readonly protocol: string
  readonly readyState: 0 | 1 | 2 | 3
  /** Throws while the socket is connecting. Does nothing once it is closing. */
  send(data: unknown): void
  close(code?: number, reason?: string): void
  /** Closes the connection without waiting for the other end. */
  terminate(): void
  ping(): void
  addEventListener(type: SocketEvent, listener: (event: any) => unknown, options?: { once?: boolean }): void
  removeEventListener(type: SocketEvent, listener: (event: any) => unknown): void
  on<Type extends SocketEvent>(type: Type, listener: (...items: SocketArguments[Type]) => unknown): this
  once<Type extends SocketEvent>(type: Type, listener: (...items: SocketArguments[Type]) => unknown): this
  off<Type extends SocketEvent>(type: Type, listener: (...items: SocketArguments[Type]) => unknown): this
}

/** Plain data that survives a crash. Calls take effect in order. A write is durable once its promise has resolved. */
export interface NodeStorage {
  get<Value = any>(key: string): Promise<Value | undefined>
  set(key: string, value: unknown): Promise<void>
  delete(key: string): Promise<void>
  /** The entries whose keys have this prefix, sorted by key. */
  list<Value = any>(prefix?: string): Promise<[key: string, value: Value][]>
}

/** The seeded choices of one action. Reports show what it has drawn. */
export interface Draw {
  /** The node that performs the action. */
  readonly node: string
  /** An integer from `min` to `max`, both included. */
  integer(min: number, max: number): number
  chance(probability: number): boolean
  /** One of the items. If there is none, the action is skipped. */
  pick<Item>(items: readonly Item[]): Item
  /** A short string, such as `v12`, that no other call returns in this run. */
  unique(): string
  /** Sets the input that history checkers see. Throws after the action's first `await`. */
  record(input: object): void
}

/** A kind of node: how its object is created, what users do with it, and which value it replicates. */
export interface Role<Instance = any> {
  /** With a count, nodes are named role1, role2 and so on. Without one, the only node has the name of the role. */
  readonly count?: number
  /** Creates the node's object, at each start. A path names a module that exports this function by default. */
  readonly start: ((node: AsyncNode) => Instance | Promise<Instance>) | string | FileUrl
  /**
   * Makes the nodes tabs of the browser profile with this name. They share its Web Locks, `BroadcastChannel` and
   * `localStorage`, and are closed, reloaded, frozen and taken offline.
   */
  readonly browser?: string
  /** The HTML file, the module or the address that each tab loads, in a window of its own. See {@link PageRole}. */
  readonly page?: string | FileUrl
  /** The address at which a tab opens, such as `/#/inbox` or `http://api:3000/`. Default: the root of the first server. */
  readonly url?: string
  /** Cookies for the host of its page, by name. The browser has them when a run begins, and does not get them again. */
  readonly cookies?: Readonly<Record<string, string>>
  /** What the browser's `localStorage` has when a run begins. */
  readonly localStorage?: Readonly<Record<string, string>>
  /** What the `sessionStorage` of each new tab has. */
  readonly sessionStorage?: Readonly<Record<string, string>>
  /**
   * Has a simulated user find and use the page's controls, in place of `actions`. Each step that sends a request is then
   * repeated with one change, such as a failed request, and compared with the same steps without it.
   */
  readonly explore?: boolean | ExploreOptions
  /**
   * The features that tabs lack and that do not matter to this test, such as `navigator.serviceWorker`. If the code uses
   * any other, the verdict is UNKNOWN. A string must be the whole name that the result shows.
   */
  readonly ignoreMissing?: readonly (string | RegExp)[]
  /** With `false`, its tabs have no IndexedDB, so that a library uses its fallback. Default: true. */
  readonly indexedDB?: boolean
  /**
   * Whether the nodes are killed and lose power. By default they are if they store data, which is when they use
   * `node.storage` or a database, or write a file. The disk of such a node can then be full too.
   */
  readonly crashes?: boolean
  /** The environment variables of the modules that the node imports. The host's variables are not inherited. */
  readonly env?: Readonly<Record<string, string>>
  /** Substitutes for what those modules import: `{ idb: './test/idb.ts' }`. With `false`, calling it fails the run. */
  readonly modules?: Readonly<Record<string, string | false>>
  /** Scripts that stand in for the executables that those modules start: `{ ffmpeg: './test/ffmpeg.js' }`. */
  readonly commands?: Readonly<Record<string, string>>
  /** What users do with the object. A node performs one action at a time. */
  readonly actions?: Readonly<Record<string, (object: Instance, draw: Draw) => unknown>>
  /** Returns the replicated value as plain data, from memory and without changing the object. */
  readonly read?: (object: Instance) => unknown
}

/** Guides the user of a role with `explore`. */
export interface ExploreOptions {
  /** Further addresses to open, such as `/invoices/new`, for screens to which no link leads. */
  readonly starts?: readonly string[]
  /** What to type or choose in a field, by its label, its `name` or its `id`: `{ 'Routing number': '123456789' }`. */
  readonly values?: Readonly<Record<string, string>>
  /** The controls to leave alone, by their name or the address of their link. A string matches a part, in any letter case. */
  readonly avoid?: readonly (string | RegExp)[]
  /**
   * What Petrel need not judge: a request, such as `POST /api/views`, or one change, such as `GET /api/tip fails`. A string
   * must be the whole name that the result shows.
   */
  readonly skip?: readonly (string | RegExp)[]
}

/** One load of a role's `page`. */
export interface Page<Exports = any> {
  readonly window: WebGlobal<'window'>
  readonly document: WebGlobal<'document'>
  /** What the page exports, if it is a module. */
  readonly exports: Exports
}

/**
 * A role whose tabs load a front-end application. Each load runs in a new jsdom window.
 */
export interface PageRole<Instance = Page> extends Omit<Role<Instance>, 'start' | 'page' | 'browser'> {
  readonly browser: string
  /**
   * An address such as `http://web:3000/`, whose node serves the document and its scripts. Or a file that the project's
   * Vite builds, with a path that is relative to the file that defines the role.
   */
  readonly page: string | FileUrl
  /**
   * Called at each load, once the page's scripts have run. If it navigates, it ends there and is called again for the
   * new page. Without it, the role's object is the page.
   */
  readonly start?: ((node: AsyncNode, page: Page) => Instance | Promise<Instance>) | string | FileUrl
}

/** The objects of the nodes that are up and have started, by role. */
export type RoleObjects<Roles> = {
  readonly [Name in keyof Roles]: readonly (Roles[Name] extends Role<infer Instance> ? Instance : never)[]
}

/** An unmodified Node.js program, or a database from `petrel/testing`. */
export type AsyncService =
  | (NodeProgramOptions & { readonly run: string | FileUrl; readonly crashes?: boolean })
  | { readonly machine: (name: string) => AnyMachine }

/** The result of `httpFake()` or `smtp()` from `petrel/testing`. */
export interface AsyncFake {
  readonly isFake: true
}

/** Describes a scenario whose nodes are ordinary async objects. */
export interface AsyncScenarioDefinition<Roles = Readonly<Record<string, Role>>> {
  /** The name used in tokens and on the command line. */
  readonly name: string
  /** One line for `petrel list`. */
  readonly about?: string
  readonly roles: Roles
  /** Programs and databases beside the roles, by host name: `{ api: { run: './server.ts' }, db: postgres() }`. */
  readonly services?: Readonly<Record<string, AsyncService>>
  /** When the clocks of all nodes begin: `2027-01-04`, in UTC, or `2027-01-04T09:30+01:00`. Default: 2023-11-14T22:13:20Z. */
  readonly startDate?: string
  /** The number of actions in a run. Default: 30, or 8 with a page. */
  readonly actions?: number
  /** The virtual time over which actions are spread. Faults follow the steps, however late. Default: 5000. */
  readonly durationMs?: number
  /** How long an action may take before its outcome counts as unknown and, except on a page, the next one begins. Default: 1000, or 10,000 on a page. */
  readonly timeoutMs?: number
  /**
   * How long the nodes may take to settle after the faults and the last action. Default: two minutes, plus the length
   * of the fault phase, plus twice their longest timer.
   */
  readonly maxRecoveryMs?: number
  /** Accepts errors of actions, `start` and request handlers that no fault explains. Any other fails the run. */
  readonly mayFail?: (error: any) => boolean
  /** Failures that do not fail a run: a fingerprint, or part of the message. The run continues past them. */
  readonly known?: readonly (string | RegExp)[]
  /** Invariants by name, checked after every event. One fails by throwing, or by returning false or a message. */
  readonly always?: Readonly<Record<string, (objects: RoleObjects<Roles>, notes: readonly NodeNote[]) => unknown>>
  /** Conditions by name that must hold once the run has settled. They have the form of `always`. */
  readonly eventually?: AsyncScenarioDefinition<Roles>['always']
  /** Lists the items of the final value. Each `draw.unique()` of a finished action must be among them exactly once. */
  readonly exactlyOnce?: (value: any) => readonly unknown[]
  /** Further properties, such as `linearizable(register)`. */
  readonly properties?: readonly Property[]
  /** Whether a new replica joins after the faults, in half of the runs. Default: true. */
  readonly newcomer?: boolean
  /** Whether some runs outlast the nodes' timers and tokens, and connections and timers are checked. Default: true. */
  readonly longOutages?: boolean
  /**
   * Whether the servers are behind a proxy. It answers some requests with 429 or 502 to 504, closes sockets and streams
   * cleanly, and sends connections for a role's name to any of its nodes. Default: true.
   */
  readonly gateway?: boolean
  /** How soon a client must notice that a connection has died without a reset. With `false`, none dies so. Default: 60,000. */
  readonly maxSilenceMs?: number | false
  /**
   * Objects and functions that the test keeps outside the nodes on purpose, such as a log that a check reads. Any other
   * outer variable that changes, and that several nodes use or that survives a crash, makes the verdict UNKNOWN.
   */
  readonly shared?: readonly object[]
  /** Multiplies the budget of work, beyond which a run fails as a livelock or an endless loop. Default: 1. */
  readonly workLimit?: number
  /** Turns a binary message into text or plain data, for reports. */
  readonly decode?: (bytes: Uint8Array) => unknown
  /** Default: faults of the network and of a proxy, pauses and clock skew. Roles that store data also get crashes and full storage. */
  readonly faults?: FaultMenu
  /** Default: 1 to 10 ms latency, with 1% of datagrams lost and 1% duplicated. */
  readonly network?: Partial<NetworkOptions>
  /** The fraction of actions that must succeed in the median run. 0 disables all evidence checks. Default: 0.25. */
  readonly evidence?: number
}

/** What `defineAsyncScenario` accepts: an {@link AsyncScenarioDefinition} whose services can also be fakes. */
export interface AsyncScenarioOptions<Roles = Readonly<Record<string, Role>>> extends Omit<
  AsyncScenarioDefinition<Roles>,
  'services'
> {
  /** Programs, databases and fakes beside the roles, by host name: `{ api: httpFake(handlers), db: postgres() }`. */
  readonly services?: Readonly<Record<string, AsyncService | AsyncFake>>
}
