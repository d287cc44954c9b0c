import type { Millis } from '../../../../sim/machine/machine.ts'
import { makeAccount, newPassword } from './accounts.ts'
import { download, remove, search, upload } from './file-work.ts'
import type { Account, Person } from './person.ts'
import type { InvalidLogin, SharedFolder } from './scene.ts'
import { askUnauthorized, FOR_ADMINISTRATORS } from './trespass.ts'

/** The number of files that a user works on at a time. */
const FILES = 6
const EXTENSIONS = ['txt', 'txt', 'bin'] as const
const CHANGES = 0.4
const DELETIONS = 0.25
const SEARCHES = 0.15
const FORBIDDEN_REQUESTS = 0.1
/** How long a login is used. Logins must be rare, because they are limited to ten a minute. */
const LOGIN_MS: readonly [min: Millis, max: Millis] = [10_000, 120_000]

interface OwnFile {
  readonly name: string
  isThere: boolean
}

/**
 * A simulated user with their own account and files. A file or account is abandoned after a change with an unknown
 * outcome, so that everything else can be checked exactly.
 */
export class User {
  private readonly person: Person
  private readonly administrator: Person
  private readonly folder: SharedFolder
  private readonly files: OwnFile[] = []
  private names = 0
  private account: Account | undefined
  private loginEndsAtMs = 0

  /** `administrator` creates the user's accounts. `folder` is the user's folder that is sometimes public. */
  constructor(person: Person, administrator: Person, folder: SharedFolder) {
    this.person = person
    this.administrator = administrator
    this.folder = folder
  }

  async act(): Promise<void> {
    const { person } = this
    const { random, scene } = person
    if (person.token === undefined || performance.now() > this.loginEndsAtMs) {
      await this.renewLogin()
      return
    }
    const roll = random.float()
    if (roll < CHANGES || scene.files.size === 0) await this.changeFile()
    else if (roll < CHANGES + SEARCHES) await search(person)
    else if (roll < CHANGES + SEARCHES + FORBIDDEN_REQUESTS) {
      await askUnauthorized(person, `${person.who}, a user,`, person.token, random.pick(FOR_ADMINISTRATORS))
    } else await download(person, random.pick([...scene.files]))
  }

  private async changeFile(): Promise<void> {
    const { person } = this
    const index = person.random.integer(0, FILES - 1)
    const file = (this.files[index] ??= this.newFile())
    const isDeletion = file.isThere && person.random.chance(DELETIONS)
    const [outcome] = await (isDeletion
      ? remove(person, file.name)
      : upload(person, file.name, person.random.chance(0.5)))
    if (outcome === 'ok') file.isThere = !isDeletion
    if (outcome === 'info') this.files[index] = this.newFile()
  }

  /** Every second file goes into the folder that is sometimes public. */
  private newFile(): OwnFile {
    const { node, path } = this.folder
    const number = ++this.names
    const folder = number % 2 === 0 ? `${node}/${path}` : `${node}/${this.person.who}`
    return { name: `${folder}/petrel-${number}.${this.person.random.pick(EXTENSIONS)}`, isThere: false }
  }

  /**
   * Changes the password, which invalidates the token, and logs in again. Uses a new account if the outcome is unknown.
   */
  private async renewLogin(): Promise<void> {
    const { account, person } = this
    const { token, who, scene } = person
    if (account === undefined) this.account = await makeAccount(this.administrator, who, 'user')
    else if (token !== undefined) {
      const next = newPassword()
      const body = { password: account.password, newPassword: next }
      const isChanged = await person.change({ request: 'PUT /api/auth/password', body })
      if (isChanged === true) {
        scene.invalidLogins.push({ who: `${who} with a login from before a change of the password`, token })
        this.account = { ...account, password: next }
      } else if (isChanged === undefined) this.account = await makeAccount(this.administrator, who, 'user')
    }
    await person.logIn(this.account!)
    if (person.token !== undefined) scene.invalidLogins.push(asAdministrator(who, person.token))
    this.loginEndsAtMs = performance.now() + person.random.integer(...LOGIN_MS)
  }
}

/** Forges a token by changing its role without signing it again. */
function asAdministrator(who: string, token: string): InvalidLogin {
  const [head, claims = '', signature] = token.split('.')
  const changed = { ...(JSON.parse(Buffer.from(claims, 'base64url').toString()) as object), roles: ['admin'] }
  const forged = Buffer.from(JSON.stringify(changed)).toString('base64url')
  return {
    who: `${who} with a login that was changed to that of an administrator`,
    token: `${head}.${forged}.${signature}`,
  }
}
