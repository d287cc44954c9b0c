import { randomBytes } from 'node:crypto'
import type { Millis } from '../../../../sim/machine/machine.ts'
import { signToken } from '../../auth/tokens.ts'
import type { AccountRole } from '../../access/policy.ts'
import { OPERATOR, SESSION } from '../../access/operator.ts'
import type { Account, Person } from './person.ts'

const PASSWORD_BYTES = 12
const OPERATOR_SECONDS = 3_600
const RETRY_MS: Millis = 200

export function newPassword(): string {
  return randomBytes(PASSWORD_BYTES).toString('base64url')
}

/** Signs an operator token with the cluster key, as `petrel client` does. */
export function operatorToken(clusterKey: Uint8Array): Promise<string> {
  return signToken(clusterKey, SESSION, OPERATOR_SECONDS, OPERATOR)
}

/** Creates an account. Each retry uses a new name, because an earlier attempt may still take effect. */
export async function makeAccount(administrator: Person, kind: string, role: AccountRole): Promise<Account> {
  for (;;) {
    const account = { name: administrator.scene.newName(kind), password: newPassword() }
    const { name, password } = account
    if (await administrator.change({ request: `PUT /api/accounts/${name}`, body: { password, role } })) return account
    await administrator.wait(RETRY_MS)
  }
}
