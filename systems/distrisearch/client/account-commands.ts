import { UsageError } from '../../../sim/validation/usage-error.ts'
import type { Shown } from '../../cluster/system/shown.ts'
import { accountNameProblem } from '../access/accounts.ts'
import { createLoginLink } from '../access/operator.ts'
import { ACCOUNT_ROLES } from '../access/policy.ts'
import { pathProblem } from '../files/resource-id.ts'
import { askNewPassword, askPassword } from './ask-password.ts'
import { type NodeClient, NotDone } from './node-client.ts'

export type Work = (client: NodeClient) => Promise<Shown>

export const ACCOUNT_HELP =
  'login [NAME], logout, users, add-user NAME [user|admin], password NAME [user|admin], remove-user NAME, publish NODE/FOLDER, unpublish NODE/FOLDER'

/** Parses the commands for accounts and public folders. Undefined for any other command. */
export function accountWork([action, ...rest]: readonly string[]): Work | undefined {
  const [first, role] = rest
  if (action === 'login' && rest.length <= 1) return first === undefined ? linkToLogIn : logIn(first)
  if (action === 'users' && first === undefined) return listUsers
  if (action === 'logout' && first === undefined) return logOut
  if (first === undefined || rest.length > (action === 'add-user' || action === 'password' ? 2 : 1)) return undefined
  if (action === 'add-user') return putUser(first, role ?? 'user', { 'if-none-match': '*' })
  if (action === 'password') return putUser(first, role, { 'if-match': '*' })
  if (action === 'remove-user') return removeUser(first)
  if (action === 'publish' || action === 'unpublish') return mark(first, action === 'publish')
  return undefined
}

/** Prints a single-use login link. Requires the cluster key. */
const linkToLogIn: Work = async (client) => {
  if (client.keyFile === undefined)
    throw new NotDone(
      'a login link requires the cluster key; pass it with --key, or log in with an account name instead',
    )
  const url = await client.find()
  const link = await createLoginLink(client.keyFile, url, client.nodeUrl)
  return { outcome: 'yes', text: link, document: { link } }
}

/** Prints a token for `PETREL_TOKEN`. */
function logIn(name: string): Work {
  return async (client) => {
    const password = await askPassword(`Password for ${name}: `)
    const body = JSON.stringify({ name, password })
    const { token } = await client.json<{ token: string }>('/api/auth/login', {
      method: 'POST',
      body,
      isPreparation: true,
    })
    return { outcome: 'yes', text: token, document: { token } }
  }
}

const logOut: Work = async (client) => {
  if (!process.env['PETREL_TOKEN']) throw new NotDone('PETREL_TOKEN is not set, so there is no token to revoke')
  await client.json('/api/auth/logout', { method: 'POST' })
  return { outcome: 'yes', text: 'The token has been revoked.', document: {} }
}

const listUsers: Work = async (client) => {
  const users = await client.json<readonly { name: string; role: string }[]>('/api/accounts')
  return {
    outcome: 'yes',
    text: users.map(({ name, role }) => `${name}  ${role}`).join('\n') || 'No accounts.',
    document: { users },
  }
}

function accountPath(name: string): string {
  const problem = accountNameProblem(name)
  if (problem !== undefined) throw new UsageError('bad-name', `${name}: ${problem}.`)
  return `/api/accounts/${encodeURIComponent(name)}`
}

/** Without a role, the account keeps its current one. */
function putUser(name: string, role: string | undefined, headers: Record<string, string>): Work {
  const target = accountPath(name)
  if (role !== undefined && !ACCOUNT_ROLES.some((one) => one === role)) {
    throw new UsageError('bad-role', `${role} is not a role. Use ${ACCOUNT_ROLES.join(' or ')}.`)
  }
  return async (client) => {
    const password = await askNewPassword(name)
    await client.json(target, { method: 'PUT', headers, body: JSON.stringify({ password, role }) })
    return { outcome: 'yes', text: `${name} can log in with this password`, document: { name } }
  }
}

function removeUser(name: string): Work {
  const target = accountPath(name)
  return async (client) => {
    await client.json(target, { method: 'DELETE' })
    return { outcome: 'yes', text: `${name} is removed`, document: { name } }
  }
}

function mark(target: string, isPublic: boolean): Work {
  const [node = '', path = ''] = target.replace(/\/+$/, '').split(/\/(.*)/s)
  const problem = path === '' ? undefined : pathProblem(path)
  if (node === '' || problem !== undefined) {
    throw new UsageError(
      'bad-folder',
      `${target} is not a valid folder. Use NODE/FOLDER, or NODE for all files of a node.`,
    )
  }
  return async (client) => {
    const folder = { node, path, isPublic }
    await client.json('/api/public-folders', { method: 'PUT', body: JSON.stringify(folder) })
    const text = isPublic ? `${target} is now public` : `${target} is not public`
    return { outcome: 'yes', text, document: { ...folder } }
  }
}
