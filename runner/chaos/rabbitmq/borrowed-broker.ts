import { randomBytes } from 'node:crypto'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import { requestOnce } from './request-once.ts'
import type { Declared } from './own-names.ts'
import { runRestart } from './restart.ts'

/** How a run's nodes reach the external RabbitMQ that replaces the broker node. */
export interface RabbitMqNode {
  readonly node: NodeId
  readonly url: string
  /** The prefix of this run's queue and exchange names. */
  readonly prefix: string
}

/** The user's RabbitMQ, shared by all runs of a command. */
export interface RabbitMqChoice {
  readonly url: string
  /** The command and arguments that restart RabbitMQ. Without them, it is never restarted. */
  readonly restart?: readonly string[] | undefined
  /** When the last restart finished, by `performance.now()`. */
  restartedMs: Millis
}

const RESTART_WITHIN_MS = 180_000
const BACK_WITHIN_MS = 120_000
const POLL_MS = 500
const ANSWER_WITHIN_MS = 10_000
/** The minimum gap between restarts. A restart outlasts a fault phase, so leave time for work in between. */
const RESTART_EVERY_MS = 60_000

/** One run's use of an external RabbitMQ: its name prefix, restarts and cleanup. */
export class BorrowedBroker {
  readonly node: RabbitMqNode
  private readonly choice: RabbitMqChoice
  private readonly directory: string
  private readonly onTrouble: (clause: string) => void
  private readonly queues = new Set<string>()
  private readonly exchanges = new Set<string>()
  private restarting: Promise<void> | undefined
  /** When RabbitMQ last came back from a restart. */
  backMs = -Infinity

  constructor(node: NodeId, choice: RabbitMqChoice, directory: string, onTrouble: (clause: string) => void) {
    this.node = { node, url: choice.url, prefix: `petrel-chaos-${randomBytes(6).toString('hex')}.` }
    this.choice = choice
    this.directory = directory
    this.onTrouble = onTrouble
  }

  get isAway(): boolean {
    return this.restarting !== undefined
  }

  readonly declared = ({ queues, exchanges }: Declared): void => {
    for (const queue of queues) this.queues.add(queue)
    for (const exchange of exchanges) this.exchanges.add(exchange)
  }

  /** Starts a restart. Returns false if there is no restart command or the last restart was too recent. */
  restart(): boolean {
    const { restart } = this.choice
    if (restart === undefined || this.isAway || performance.now() - this.choice.restartedMs < RESTART_EVERY_MS)
      return false
    this.restarting = this.goDown(restart)
      .catch((error: Error) => this.onTrouble(error.message))
      .finally(() => {
        this.backMs = this.choice.restartedMs = performance.now()
        this.restarting = undefined
      })
    return true
  }

  /** Deletes the run's queues and exchanges. Rejects if that fails. */
  async close(): Promise<void> {
    await this.restarting
    const made = { queues: [...this.queues], exchanges: [...this.exchanges] }
    if (made.queues.length + made.exchanges.length > 0) await requestOnce(this.node.url, made, ANSWER_WITHIN_MS)
  }

  private async goDown(restart: readonly string[]): Promise<void> {
    mkdirSync(this.directory, { recursive: true })
    await runRestart(restart, join(this.directory, 'restart-broker.log'), RESTART_WITHIN_MS)
    // Restart commands often exit before the service is ready.
    const untilMs = performance.now() + BACK_WITHIN_MS
    for (;;) {
      try {
        await requestOnce(this.node.url, undefined, ANSWER_WITHIN_MS)
        return
      } catch (error) {
        if (performance.now() >= untilMs)
          throw new Error(`RabbitMQ is still unreachable after its restart: ${(error as Error).message}`, {
            cause: error,
          })
        await new Promise((resolve) => setTimeout(resolve, POLL_MS))
      }
    }
  }
}

/** Rejects if RabbitMQ is unreachable at this URL. */
export async function checkRabbitMq(url: string): Promise<void> {
  await requestOnce(url, undefined, ANSWER_WITHIN_MS)
}
