import { setTimeout as pause } from 'node:timers/promises'
import type { Millis } from '../../../../sim/machine/machine.ts'
import { independentStream } from '../../../../sim/random/random.ts'
import { signToken } from '../../auth/tokens.ts'
import { OPERATOR, SESSION } from '../../access/operator.ts'
import { UPLOADS } from '../../files/uploads.ts'
import { operatorToken } from './accounts.ts'
import { Administrator } from './administrator.ts'
import { actAsGuest } from './guest.ts'
import { NoAnswer } from './https-client.ts'
import { Person } from './person.ts'
import type { Scene } from './scene.ts'
import { User } from './user.ts'

const GUESTS = 2
/** The maximum pauses between actions. They keep all clients below the rate limits. */
const USERS_WAIT_MS: Millis = 600
const GUESTS_WAIT_MS: Millis = 3_000
const ADMINISTRATORS_WAIT_MS: Millis = 8_000
/** Further in the past than the allowed clock skew. */
const EXPIRED_SECONDS = -300

type Actor = { readonly act: () => Promise<void>; readonly mostWaitMs: Millis; readonly name: string }

/** The workload: an administrator, users and guests who send requests concurrently. */
export class Crowd {
  private readonly scene: Scene
  private readonly loops: Promise<void>[] = []

  constructor(scene: Scene) {
    this.scene = scene
  }

  /** Creates the administrator and the public folders, and starts all clients. */
  async begin(users: number): Promise<void> {
    const { scene } = this
    const { clusterKey } = scene.options
    const expired = await signToken(clusterKey, SESSION, EXPIRED_SECONDS, OPERATOR)
    scene.invalidLogins.push({ who: 'the operator with a login that has expired', token: expired })
    const operator = this.person('operator')
    operator.token = await operatorToken(clusterKey)
    const administrator = new Administrator(this.person('administrator'))
    await administrator.begin(operator)
    const names = Array.from({ length: users }, (_, index) => `u${index + 1}`)
    for (const name of names) {
      const folder = { node: UPLOADS, path: `open/${name}`, isPublic: false, changes: 0 }
      scene.folders.push(folder)
      await administrator.shareFolder(folder)
      const user = new User(this.person(name), administrator.person, folder)
      this.startLoop({ name, act: () => user.act(), mostWaitMs: USERS_WAIT_MS })
    }
    this.startLoop({ name: 'administrator', act: () => administrator.act(), mostWaitMs: ADMINISTRATORS_WAIT_MS })
    for (let index = 1; index <= GUESTS; index++) {
      const guest = this.person(`guest ${index}`)
      this.startLoop({ name: guest.who, act: () => actAsGuest(guest), mostWaitMs: GUESTS_WAIT_MS })
    }
  }

  /** Stops all clients and waits for their last requests. */
  async end(): Promise<void> {
    this.scene.over.abort()
    await Promise.all(this.loops)
  }

  private person(name: string): Person {
    return new Person(name, this.scene, independentStream(this.scene.options.seed, 'person', name))
  }

  private startLoop({ act, mostWaitMs, name }: Actor): void {
    const { signal } = this.scene.over
    const random = independentStream(this.scene.options.seed, 'waits', name)
    const loop = async (): Promise<void> => {
      while (!signal.aborted) {
        // After an unanswered request, continue with the next action.
        await act().catch((error: unknown) => {
          if (!(error instanceof NoAnswer)) throw error
        })
        await pause(random.integer(0, mostWaitMs), undefined, { signal }).catch(() => undefined)
      }
    }
    const finished = loop()
    // `end` rethrows the error.
    finished.catch(() => undefined)
    this.loops.push(finished)
  }
}
