/** The public types of `replicated`. */
import type { z } from 'zod'
import type { ClusterView } from '../../checks/property.ts'
import type { Context, Millis, Tagged } from '../../sim/machine/machine.ts'
import type { RaftOptions } from '../raft/state/raft.ts'
import type { HttpResponse } from '../system/http/messages.ts'
import type { Route } from '../system/http/route.ts'
import type { HttpPage } from '../system/http/routes-part.ts'
import type { CallOutcome } from '../system/outcome.ts'
import type { NodeSetup, Role } from '../system/system.ts'
import type { Erased } from '../system/erased.ts'

/** What TypeScript infers for a literal answer, if it keeps a text such as `'free'` from becoming `string`. */
type Frozen<Value> = Value extends readonly (infer Item)[]
  ? readonly Frozen<Item>[]
  : Value extends Map<unknown, unknown> | Set<unknown> | ArrayBufferView
    ? Value
    : { readonly [Field in keyof Value]: Frozen<Value[Field]> }

/** A state machine for Raft to replicate. Commands, answers and data are plain data. */
export interface ReplicatedDefinition<Data extends object, Command, Answer> {
  /** A command that does not fit is refused before it is proposed. It cannot be null or undefined. */
  readonly command: z.ZodType<Command>
  readonly answer: z.ZodType<Answer>
  /**
   * Creates the initial data. If it is a Map, or has Maps in its fields, those are snapshotted while further commands are
   * applied. So replace their values instead of mutating them.
   */
  readonly empty: () => Data
  /**
   * Executes a command on every server, and near the quota also on a draft, so it must depend on its arguments alone.
   * `nowMs` is the time of the log. It
   * starts at 0, never goes back, advances only with entries, and stands still while the cluster has no leader.
   */
  readonly apply: (
    data: Data,
    command: Command,
    context: { readonly nowMs: Millis; readonly bug: string | undefined },
  ) => NoInfer<Answer | Frozen<Answer>>
  /** Selects the commands that change nothing. They are linearizable too, but skip the log. Default: none. */
  readonly readOnly?: (command: Command) => boolean
  /** Says why a command that fits its schema is refused all the same. */
  readonly refusal?: (command: Command) => string | undefined
  /**
   * Makes backups readable, with one line for each key. After their restore, `nowMs` starts at 0 again. Default: the data
   * and the time in Petrel's binary encoding.
   */
  readonly backup?: {
    /** Commands are applied while the entries are read, so it must copy what it needs before it returns. */
    readonly entriesOf: (data: Data) => Iterable<[key: string, value: string]>
    readonly dataOf: (entries: readonly (readonly [key: string, value: string])[]) => Data
  }
}

export interface ReplicatedOptions extends Omit<RaftOptions, 'sessionTtlMs'> {
  /** How long a proposal waits for one server, before it asks another. */
  readonly serverTimeoutMs: Millis
  /** How long a proposal may take, across all servers. */
  readonly timeToRetryMs: Millis
}

/** The messages between a machine and a replicated role. Each `propose` gets exactly one `proposed`, with its `tag`. */
export type Proposing<Command, Answer, Tag = undefined> =
  | { readonly type: 'propose'; readonly command: Command; readonly tag?: Tag }
  | ({ readonly type: 'proposed'; readonly command: Command; readonly tag: Tag } & CallOutcome<Answer>)

/** What a server has applied so far. */
export interface Applied<Data> {
  /** Do not modify it. */
  readonly data: Data
  /** The time of the last applied entry. */
  readonly nowMs: Millis
  /** What this server believes. A deposed leader can believe it for a moment too. */
  readonly isLeader: boolean
}

/** What `petrel client` prints. `no` is a negative answer, which gives the exit code 1. */
export interface ShownAnswer {
  readonly outcome: 'yes' | 'no'
  readonly text: string
  /** The fields for `--json`. */
  readonly document: Readonly<Record<string, unknown>>
}

/** A request of `petrel client`. */
export interface ClientCommand<Command, Answer> {
  /** Its name, and a word for each argument: `set KEY VALUE`. */
  readonly usage: string
  readonly about: string
  readonly command: (...words: string[]) => Command
  readonly show: (answer: Answer, command: Command) => ShownAnswer
}

export interface ReplicatedRole<Parameters, Data, Command, Answer, Message extends Tagged> {
  readonly count: number
  /** Overrides the timeouts and limits of Raft. */
  readonly options?: (parameters: Parameters) => Partial<ReplicatedOptions>
  /** Each route turns a request into a command. */
  readonly routes?: readonly Route<Command>[] | ((setup: NodeSetup<Parameters>) => readonly Route<Command>[])
  /** Default: status 200, with the answer as JSON. */
  readonly respond?: (answer: Answer, command: Command) => HttpResponse
  /** Adds the routes `GET …/leader` and `GET …/status` under this path, such as `/api`. */
  readonly statusPath?: string
  /** Static pages by path. */
  readonly pages?: Readonly<Record<string, HttpPage>>
  /** With `gateway`, `petrel client --http` serves the routes. Default: `servers`. */
  readonly servedBy?: 'servers' | 'gateway'
  readonly commands?: readonly ClientCommand<Command, Answer>[]
  /**
   * Called on each server after it has applied entries. It sees the current data, and not each command, because a restart
   * repeats entries and a snapshot skips them. Use it to send hints to other roles.
   */
  readonly onApplied?: (
    applied: Applied<Data>,
    ctx: Pick<Context<Message>, 'self' | 'send' | 'note' | 'random'>,
    setup: NodeSetup<Parameters>,
  ) => void
}

/** @internal */
export type AnyRole = ReplicatedRole<Erased, Erased, Erased, Erased, Erased>

export interface Replicated<Data, Command, Answer> {
  /** Creates the role of the servers, which must be the first role of its system. */
  readonly role: <Parameters = unknown, Message extends Tagged = Tagged>(
    role: ReplicatedRole<Parameters, Data, Command, Answer, Message>,
  ) => Role<Parameters>
  /** For properties: the data of the running server that has applied the most. Undefined if none runs. */
  readonly newestData: (view: ClusterView) => Data | undefined
}
