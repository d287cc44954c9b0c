import type { PagePipes } from '../pipes.ts'

export interface LockInfo {
  readonly name: string
  readonly mode: 'exclusive' | 'shared'
  readonly clientId: string
}

/** A request that waits for a lock or holds it. Its callbacks run in its page. */
export interface LockRequest extends LockInfo {
  readonly page: PagePipes
  readonly ifAvailable: boolean
  readonly steal: boolean
  readonly answer: (isGranted: boolean) => void
  readonly lose: () => void
}

export interface LockSnapshot {
  readonly held: readonly LockInfo[]
  readonly pending: readonly LockInfo[]
}

/** The Web Locks of one profile, which live in the browser's process. */
export class LockTable {
  private held: LockRequest[] = []
  private pending: LockRequest[] = []

  request(request: LockRequest): void {
    const { name, page } = request
    if (request.steal) {
      for (const lock of this.held) if (lock.name === name) lock.page.toPage('locks', 'the loss of a lock', lock.lose)
      this.held = this.held.filter((lock) => lock.name !== name)
      this.pending.unshift(request)
    } else if (request.ifAvailable && !this.isGrantable(request, this.pending)) {
      page.toPage('locks', 'the refusal of a lock', () => request.answer(false))
    } else this.pending.push(request)
    this.grant()
  }

  /** Releases locks and withdraws requests. */
  remove(matches: (request: LockRequest) => boolean): void {
    this.held = this.held.filter((lock) => !matches(lock))
    this.pending = this.pending.filter((request) => !matches(request))
    this.grant()
  }

  snapshot(): LockSnapshot {
    const infoOf = ({ name, mode, clientId }: LockRequest): LockInfo => ({ name, mode, clientId })
    return { held: this.held.map(infoOf), pending: this.pending.map(infoOf) }
  }

  private grant(): void {
    const waiting: LockRequest[] = []
    for (const request of this.pending) {
      if (this.isGrantable(request, waiting)) {
        this.held.push(request)
        request.page.toPage('locks', 'the grant of a lock', () => request.answer(true))
      } else waiting.push(request)
    }
    this.pending = waiting
  }

  private isGrantable({ name, mode }: LockRequest, ahead: readonly LockRequest[]): boolean {
    if (ahead.some((other) => other.name === name)) return false
    return this.held.every((lock) => lock.name !== name || (mode === 'shared' && lock.mode === 'shared'))
  }
}
