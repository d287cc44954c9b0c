import { setTimeout as pause } from 'node:timers/promises'
import type { Millis, Random } from '../../../../sim/machine/machine.ts'
import { type Asked, documentIn, NoAnswer, type Told } from './https-client.ts'
import { isRefusal, isUndecided } from './rights.ts'
import type { Scene } from './scene.ts'

export interface Account {
  readonly name: string
  readonly password: string
}

/** How long to keep retrying a request that no node accepts. */
const RETRY_FOR_MS: Millis = 30_000
const RETRY_MS: Millis = 100

/** A simulated client that sends one request at a time to random nodes, logged in or as a guest. */
export class Person {
  /** The client's name in the history. */
  readonly who: string
  readonly scene: Scene
  readonly random: Random
  token: string | undefined

  constructor(who: string, scene: Scene, random: Random) {
    this.who = who
    this.scene = scene
    this.random = random
  }

  /**
   * Sends a request. Waits if it is rate limited, and tries another node if the connection is refused. Throws {@link
   * NoAnswer}.
   */
  async ask(asked: Asked, url?: string): Promise<Told> {
    const { client, urls } = this.scene.options
    const untilMs = performance.now() + RETRY_FOR_MS
    for (;;) {
      let waitMs = RETRY_MS
      try {
        const response = await client.ask(url ?? this.random.pick(urls()), { token: this.token, ...asked })
        if (response.status !== 429) return response
        waitMs = 1_000 * Number(response.headers.get('retry-after') ?? 1)
      } catch (error) {
        // A caller that asked for a specific node handles the failure itself.
        if (!(error instanceof NoAnswer) || error.isHeard || url !== undefined) throw error
      }
      if (performance.now() + waitMs > untilMs) throw new NoAnswer('no node takes the request', false)
      await this.wait(waitMs)
    }
  }

  /** Throws {@link NoAnswer} if the run ends meanwhile. */
  async wait(waitMs: Millis): Promise<void> {
    const { signal } = this.scene.over
    await pause(waitMs, undefined, { signal }).catch(() => undefined)
    if (signal.aborted) throw new NoAnswer('it is over', false)
  }

  /** Like `ask`, for a client whose login should be valid. Records a 401 in the history as a wrongful denial. */
  async askAsKnown(asked: Asked, url?: string): Promise<Told> {
    const response = await this.ask(asked, url)
    if (response.status === 401) {
      this.token = undefined
      await this.recordDenial(`for ${asked.request}`, response.status)
    }
    return response
  }

  /** Retries until logged in. The password is correct, so a rejection is recorded as a wrongful denial. */
  async logIn({ name, password }: Account): Promise<void> {
    const untilMs = performance.now() + RETRY_FOR_MS
    while (performance.now() < untilMs) {
      const response = await this.tryAsk({
        request: 'POST /api/auth/login',
        token: undefined,
        body: { name, password },
      })
      if (response?.status === 200) {
        this.token = documentIn<{ readonly token: string }>(response).token
        return
      }
      if (response !== undefined && !isUndecided(response.status)) {
        await this.recordDenial(`to log in as ${name}`, response.status)
        return
      }
      await this.wait(RETRY_MS)
    }
  }

  /** Changes something that only this client changes. Returns whether it succeeded, or undefined if that is unknown. */
  async change(asked: Asked): Promise<boolean | undefined> {
    try {
      const { status } = await this.askAsKnown(asked)
      return status === 200 ? true : isRefusal(status) || status === 503 ? false : undefined
    } catch (error) {
      if (!(error instanceof NoAnswer)) throw error
      return error.isHeard ? undefined : false
    }
  }

  private async tryAsk(asked: Asked): Promise<Told | undefined> {
    try {
      return await this.ask(asked)
    } catch (error) {
      if (error instanceof NoAnswer) return undefined
      throw error
    }
  }

  private async recordDenial(request: string, status: number): Promise<void> {
    const input = { action: 'ask', who: this.who, request, mayHave: true }
    await this.scene.note(`${this.who}, refused`, input, async () => ['ok', { status }])
  }
}
