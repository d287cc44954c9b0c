import type { AnyPlainData } from '../../../../sim/machine/machine.ts'
import type { ChaosRecorder } from '../../../../runner/chaos/recorder.ts'
import type { HttpsClient } from './https-client.ts'
import type { Uploads } from './uploads.ts'

/** An operation's outcome, with its result or the reason why it has none. */
export type End = readonly ['ok', AnyPlainData] | readonly ['fail' | 'info', string]

/** A folder that the administrator publishes and unpublishes. */
export interface SharedFolder {
  readonly node: string
  readonly path: string
  /** Undefined during a change, and permanently after a change with an unknown outcome. */
  isPublic: boolean | undefined
  /** Incremented before and after each change, so that clients can detect a concurrent one. */
  changes: number
}

/** A token that must be rejected. */
export interface InvalidLogin {
  /** A description, such as `u1 with a login from before the password was changed`. */
  readonly who: string
  readonly token: string
}

export interface SceneOptions {
  readonly seed: number
  readonly client: HttpsClient
  readonly recorder: ChaosRecorder
  readonly uploads: Uploads
  readonly clusterKey: Uint8Array
  /** The members' URLs, whether or not they are up. */
  readonly urls: () => readonly string[]
}

/** The state shared by all simulated clients. */
export class Scene {
  readonly options: SceneOptions
  /** Every file that was ever uploaded. */
  readonly files = new Set<string>()
  readonly folders: SharedFolder[] = []
  readonly invalidLogins: InvalidLogin[] = []
  /** Aborted at the end of the run. Requests in flight finish, and no new ones start. */
  readonly over = new AbortController()
  private nextId = 0
  private accounts = 0

  constructor(options: SceneOptions) {
    this.options = options
  }

  /** Returns an unused account name, which no earlier operation with an unknown outcome can affect. */
  newName(kind: string): string {
    return `${kind}-${++this.accounts}`
  }

  /** Runs a client's operation and records it in the history. */
  async note(who: string, input: AnyPlainData, act: (id: number) => Promise<End>): Promise<End> {
    const id = this.nextId++
    const history = this.options.recorder.forClient(who)
    history.invoke(id, input)
    const end = await act(id)
    if (end[0] === 'ok') history.ok(id, end[1])
    else history[end[0]](id, end[1])
    return end
  }

  /** Whether the file is definitely not in a public folder. */
  isPrivate(file: string): boolean {
    const folder = this.folderOf(file)
    return folder === undefined || folder.isPublic === false
  }

  isPublic(file: string): boolean {
    return this.folderOf(file)?.isPublic === true
  }

  get changesOfFolders(): number {
    return this.folders.reduce((sum, { changes }) => sum + changes, 0)
  }

  private folderOf(file: string): SharedFolder | undefined {
    return this.folders.find(({ node, path }) => file.startsWith(`${node}/${path}/`))
  }
}
