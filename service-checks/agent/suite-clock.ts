/** A clock that stands still while the suite waits for Petrel, so that it shows about the time of the plain suite. */
import type { AgentMessage, HubMessage } from './protocol.ts'
import { nowMs } from './native.ts'

/**
 * The hub pauses the suite when it delays a statement for longer. So a slower reply is the store's own, as that of a
 * blocking pop is, and may itself be waiting for a timer.
 */
const MAX_RELAY_MS = 100

export class SuiteClock {
  private readonly realNowMs: () => number
  /** By socket: until when the wait for its reply counts. */
  private readonly replies = new Map<number, number>()
  /** The same for the statements of other processes. */
  private readonly otherReplies = new Map<number, number>()
  private readonly heldRequests = new Set<number>()
  private isPaused = false
  private waitedMs = 0
  private countedUntilMs: number

  constructor(realNowMs: () => number) {
    this.realNowMs = realNowMs
    this.countedUntilMs = realNowMs()
  }

  nowMs(): number {
    this.countWaits()
    return this.countedUntilMs - this.waitedMs
  }

  setPaused(isPaused: boolean): void {
    this.countWaits()
    this.isPaused = isPaused
  }

  noteSent(message: AgentMessage): void {
    this.countWaits()
    if (message.type === 'answered') this.heldRequests.add(message.captured.id)
    else if (message.type === 'diverted') this.replies.set(message.socket, this.countedUntilMs + MAX_RELAY_MS)
    else if (message.type === 'close') this.replies.delete(message.socket)
  }

  noteReceived(message: HubMessage): void {
    this.countWaits()
    if (message.type === 'release') this.heldRequests.delete(message.request)
    else if (message.type === 'relaying') this.otherReplies.set(message.statement, this.countedUntilMs + MAX_RELAY_MS)
    else if (message.type === 'relayed') this.otherReplies.delete(message.statement)
    else if ('socket' in message) this.replies.delete(message.socket)
  }

  private countWaits(): void {
    const realMs = this.realNowMs()
    const repliesUntilMs = Math.max(...this.replies.values(), ...this.otherReplies.values())
    const waitsUntilMs = this.isPaused || this.heldRequests.size > 0 ? realMs : repliesUntilMs
    this.waitedMs += Math.max(0, Math.min(realMs, waitsUntilMs) - this.countedUntilMs)
    this.countedUntilMs = realMs
  }
}

export const suiteClock = new SuiteClock(nowMs)
