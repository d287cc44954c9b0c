import { hashPassword, isPassword } from '../auth/passwords.ts'
import { Unavailable } from '../files/lookup.ts'
import { patience, pause } from '../files/patience.ts'
import type { AccountRole } from './policy.ts'
import type { Records, SystemRecord } from './records.ts'

const LIST_TIMEOUT_MS = 5_000
const LIST_RETRY_MS = 200

interface Account {
  readonly role: AccountRole
  /** The password's hash. */
  readonly password: string
}

export type KnownAccount = SystemRecord<Account>

/**
 * Allows letters of any script but little punctuation, because names are shown to others and written to the audit log.
 */
const NAME = /^[\p{L}\p{N}][\p{L}\p{M}\p{N}._@-]{0,63}$/u

export function accountNameProblem(name: string): string | undefined {
  return NAME.test(name)
    ? undefined
    : 'a name must have 1 to 64 letters, digits, dots, hyphens, underscores or @, and start with a letter or digit'
}

/** The page and the audit log give these names to callers without an account. */
const RESERVED_NAMES: ReadonlyMap<string, string> = new Map([
  ['guest', 'visitors who are not logged in'],
  ['operator', 'the holder of the cluster key'],
])

/** The user accounts, shared by all nodes. */
export class Accounts {
  private readonly records: Records

  constructor(records: Records) {
    this.records = records
  }

  find(name: string): Promise<KnownAccount | undefined> {
    return this.records.find<Account>(recordPath(name))
  }

  /** Returns the account if the password is correct. */
  async identify(name: string, password: string): Promise<KnownAccount | undefined> {
    const known = accountNameProblem(name) === undefined ? await this.find(name) : undefined
    return (await isPassword(password, known?.value.password)) ? known : undefined
  }

  async list(): Promise<readonly { readonly name: string; readonly role: AccountRole }[]> {
    const accounts = []
    for (const name of await this.records.list('accounts')) {
      const account = await this.find(name)
      if (account !== undefined) accounts.push({ name, role: account.value.role })
    }
    return accounts
  }

  /** Returns whom a new account of this name would be mistaken for. Accounts that exist keep their names. */
  async newNameConflict(name: string): Promise<string | undefined> {
    const folded = foldedName(name)
    const holder = RESERVED_NAMES.get(folded)
    if (holder !== undefined) return `the name ${name} is reserved for ${holder}`
    const names = await this.namesOnceComplete()
    const similar = names.find((other) => other !== name.normalize('NFC') && foldedName(other) === folded)
    return similar === undefined ? undefined : `the name ${name} is too similar to that of the account ${similar}`
  }

  /** The list is incomplete for a moment after a node has started, joined or failed. */
  private async namesOnceComplete(): Promise<readonly string[]> {
    const { untilMs } = patience(LIST_TIMEOUT_MS)
    for (;;) {
      try {
        return await this.records.list('accounts')
      } catch (error) {
        if (!(error instanceof Unavailable) || performance.now() > untilMs) throw error
        await pause(LIST_RETRY_MS)
      }
    }
  }

  /** Creates or updates an account, which ends its sessions. Returns false, changing nothing, if `mustExist` is not met. */
  async put(name: string, password: string, role?: AccountRole, mustExist?: boolean): Promise<boolean> {
    const hash = await hashPassword(password)
    return this.records.change<Account>(recordPath(name), (known) =>
      mustExist === (known === undefined) ? undefined : { role: role ?? known?.role ?? 'user', password: hash },
    )
  }

  /** Returns false if the account does not exist. */
  async remove(name: string): Promise<boolean> {
    if ((await this.find(name)) === undefined) return false
    await this.records.change<Account>(recordPath(name), () => null)
    return true
  }
}

/** Ignores case and character width. The detour through capitals also equates `ß` with `ss`. */
function foldedName(name: string): string {
  return name.normalize('NFKC').toUpperCase().toLowerCase()
}

function recordPath(name: string): string {
  return `accounts/${name.normalize('NFC')}`
}
