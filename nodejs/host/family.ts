import type { Kernel, KernelEvent } from '../../sim/machine/kernel.ts'
import type { Loader } from '../modules/loader.ts'
import type { ProgramSpec } from './program-spec.ts'
import type { Uncaught } from './thrown.ts'

export type Ending =
  | { readonly code: number; readonly signal?: string | undefined }
  | { readonly error: unknown; readonly uncaught?: Uncaught }

/** What a family needs of a program. */
interface Relative {
  readonly ctx: { readonly kernel: Kernel }
  readonly hasEnded: boolean
  readonly isThread: boolean
  parent: Relative | undefined
  onEnd: ((ending: Ending) => void) | undefined
  wake(callback: () => void, ms: number): unknown
  listensTo(subject: string): boolean
  markDead(): void
  releaseSockets(): void
}

interface EventLoop {
  isArmed(timer: { readonly id: number }): boolean
  fire(timer: { readonly id: number }): void
  poll(handle: () => void): void
  setImmediate(callback: () => void): unknown
}

/** A process or a worker thread, with its own realm, modules and event loop. */
export interface MemberOf<Program> {
  readonly program: Program
  readonly timers: EventLoop
  readonly loader: Loader
  builtin(name: string): unknown
  /** Runs the main module. Call it in the member's turn. */
  run(): void
  dispose(): void
}

const MESSAGE_MS = 0.05
const CHANCE_OF_DELAY = 0.4
const MAX_DELAY_MS = 3

/** A node's main program and everything that it starts. As in a container, all of them end when the main program does. */
export class Family<Program extends Relative> {
  readonly members: MemberOf<Program>[] = []
  /** The TCP ports on which any member listens. */
  readonly ports = new Set<number>()
  /** Timers and sockets are numbered across the node. */
  lastNumber = 0
  lastThreadId = 0
  /** Generated keys are counted across the node, so that no two workers get the same. */
  keyCount = 0
  private readonly create: (spec: ProgramSpec, index: number) => MemberOf<Program>
  private readonly inboxes = new WeakMap<Program, Map<Program, (() => void)[]>>()
  private disposed: readonly Program[] | undefined
  private started = 0
  private accepted = 0

  constructor(create: Family<Program>['create']) {
    this.create = create
  }

  /** Those that are running, or were when the node or the run ended. */
  get programs(): readonly Program[] {
    return this.disposed ?? this.members.map(({ program }) => program)
  }

  /** Adds a member that has not run yet. */
  add(spec: ProgramSpec): MemberOf<Program> {
    const member = this.create(spec, this.started++)
    this.members.push(member)
    return member
  }

  /** Adds a child. `onEnd` is called outside any turn, so it must reach the parent through {@link post}. */
  addChild(parent: Program, spec: ProgramSpec, onEnd: (ending: Ending) => void): MemberOf<Program> {
    const member = this.add(spec)
    member.program.parent = parent
    member.program.onEnd = (ending) => {
      this.remove(member)
      onEnd(ending)
    }
    return member
  }

  /** Runs `task` in a later turn of `to`, after a seeded delay. Tasks from one sender keep their order. */
  post(from: Program, to: Program, name: string, task: () => void, delayMs: number = MESSAGE_MS): void {
    if (to.hasEnded) return
    const inbox = this.inboxes.get(to) ?? new Map<Program, (() => void)[]>()
    const queue = inbox.get(from) ?? []
    this.inboxes.set(to, inbox.set(from, queue))
    queue.push(task)
    const { choices } = to.ctx.kernel
    const extraMs = choices.choose('delay', name, (random) =>
      random() < CHANCE_OF_DELAY ? MAX_DELAY_MS * random() : 0,
    )
    to.wake(() => {
      if (queue.length === 1) inbox.delete(from)
      choices.happened(name)
      queue.shift()!()
    }, delayMs + extraMs)
  }

  listenersOf(subject: string): readonly MemberOf<Program>[] {
    return this.members.filter(({ program }) => program.listensTo(subject))
  }

  /** Cluster workers that share a port take connections in turn. */
  receiverOf(event: KernelEvent): MemberOf<Program> {
    const listeners = this.members.length === 1 ? this.members : this.listenersOf(subjectOf(event))
    return listeners[listeners.length > 1 ? this.accepted++ % listeners.length : 0] ?? this.members[0]!
  }

  dispose(): void {
    this.disposed = this.programs
    // All must be dead before one of them is cleaned up, so that none is sent a message.
    for (const { program } of this.members) program.markDead()
    for (const member of this.members.splice(0)) member.dispose()
  }

  private remove(member: MemberOf<Program>): void {
    this.members.splice(this.members.indexOf(member), 1)
    member.program.markDead()
    for (const thread of this.members.filter(({ program }) => program.parent === member.program && program.isThread))
      this.remove(thread)
    member.program.releaseSockets()
    member.dispose()
  }
}

/** The name under which a program listens for an event. */
export function subjectOf(event: KernelEvent): string {
  if (event.kind === 'synced') return `sync ${event.request}`
  return event.kind === 'accepted' ? `port ${event.port}` : `socket ${event.socket}`
}
