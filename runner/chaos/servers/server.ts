import type { ChildProcess } from 'node:child_process'
import { deserialize } from 'node:v8'
import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { Declared } from '../rabbitmq/own-names.ts'
import type { ActiveFault } from './injected-link-faults.ts'
import type { ServerCommand, ServerNews, ServerRequest } from './server-messages.ts'

/** How a server process ended. `lost` means that it exited unexpectedly without reporting why. */
export type ServerEnd =
  | Extract<ServerNews, { readonly kind: 'ended' | 'refused' }>
  | { readonly kind: 'killed' }
  | { readonly kind: 'lost'; readonly reason: string }

export interface ServerListener {
  readonly up: () => void
  readonly noted: (event: string) => void
  /** Reports how long the host stalled the process. */
  readonly late: (lateMs: number) => void
  readonly unrecorded: (sentence: string) => void
  readonly declared: (declared: Declared) => void
  readonly ended: (end: ServerEnd) => void
}

const STDERR_TAIL_LENGTH = 2_000
const GRACE_MS = 1_500
const STATE_WITHIN_MS = 2_000

/** One incarnation of a server, in its own process. */
export class Server {
  readonly ended: Promise<void>
  isUp = false
  events = 0
  private readonly child: ChildProcess
  private news: ServerEnd | undefined
  private isKilled = false
  private lastOutput = ''
  private onState: (bytes: string) => void = () => undefined

  /** Starts the server in a preloaded spare process. */
  constructor(child: ChildProcess, request: ServerRequest, listener: ServerListener) {
    this.child = child
    this.tell({ kind: 'begin', request })
    this.child.stderr!.setEncoding('utf8').on('data', (text: string) => {
      this.lastOutput = (this.lastOutput + text).slice(-STDERR_TAIL_LENGTH)
    })
    this.child.on('message', (news: ServerNews) => this.handleMessage(news, listener))
    this.ended = new Promise((resolve) => {
      const end = (reason: string): void => {
        this.isUp = false
        const lost = { kind: 'lost', reason: `${reason} ${this.lastOutput}`.trim() } as const
        listener.ended(this.isKilled ? { kind: 'killed' } : (this.news ?? lost))
        resolve()
      }
      this.child.once('error', (error) => end(error.message))
      this.child.once('exit', (code, signal) => end(signal ?? `exit code ${code}`))
    })
  }

  get pid(): number | undefined {
    return this.child.pid
  }

  tell(command: ServerCommand): void {
    if (!this.child.connected) return
    // Ignore send errors, since the process may be exiting.
    this.child.send(command, () => undefined)
  }

  setActiveFaults(active: readonly ActiveFault[], halted: readonly number[]): void {
    this.tell({ kind: 'faults', active, halted })
  }

  /** Fetches the machine's state. Resolves to undefined if the server is down or does not reply in time. */
  state(): Promise<unknown> {
    if (!this.isUp) return Promise.resolve(undefined)
    return new Promise((resolve) => {
      const timeout = setTimeout(() => resolve(undefined), STATE_WITHIN_MS)
      this.onState = (bytes) => {
        clearTimeout(timeout)
        resolve(deserialize(Buffer.from(bytes, 'base64')))
      }
      this.tell({ kind: 'show' })
    })
  }

  kill(): void {
    this.isKilled = true
    this.child.kill('SIGKILL')
  }

  halt(isHalted: boolean): void {
    this.child.kill(isHalted ? 'SIGSTOP' : 'SIGCONT')
  }

  /** Stops the server gracefully, or kills it after a grace period. */
  async stop(): Promise<void> {
    this.child.kill('SIGCONT')
    await this.terminate(GRACE_MS)
  }

  /** Sends SIGTERM, and kills the process if it outlasts the grace period. A halted process stays halted. */
  async terminate(graceMs: Millis): Promise<void> {
    this.child.kill('SIGTERM')
    const killing = graceMs < Infinity ? setTimeout(() => this.kill(), graceMs) : undefined
    await this.ended
    clearTimeout(killing)
  }

  private handleMessage(news: ServerNews, listener: ServerListener): void {
    switch (news.kind) {
      case 'up':
        this.isUp = true
        listener.up()
        break
      case 'note':
        listener.noted(news.event)
        break
      case 'events':
        this.events = news.count
        listener.late(news.lateMs)
        break
      case 'state':
        this.onState(news.bytes)
        break
      case 'unrecorded':
        listener.unrecorded(news.sentence)
        break
      case 'declared':
        listener.declared(news.declared)
        break
      case 'ended':
      case 'refused':
        this.news = news
        break
    }
  }
}

/** Describes an unexpected exit. */
export function inWords(id: NodeId, end: ServerEnd): string {
  return end.kind === 'killed' ? `${id} was killed` : `${id} ended: ${end.reason}`
}
