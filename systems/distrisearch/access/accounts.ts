import { hashPassword, isPassword } from '../auth/passwords.ts'
import type { AccountRole } from './policy.ts'
import type { Records, SystemRecord } from './records.ts'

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

function recordPath(name: string): string {
  return `accounts/${name.normalize('NFC')}`
}
