import { z } from 'zod'
import { passwordProblem } from '../auth/passwords.ts'
import { NO_SESSION_COOKIE, sessionCookie } from '../auth/session-cookie.ts'
import type { HttpAnswer, HttpExchange, ServedRoute } from '../../../runtime/http/routes.ts'
import { type Accounts, accountNameProblem } from '../access/accounts.ts'
import { type Audit, auditAs } from '../access/audit.ts'
import { NODE_HEADER, OPERATOR } from '../access/operator.ts'
import { ACCOUNT_ROLES } from '../access/policy.ts'
import type { PublicFolders } from '../access/public-folders.ts'

import { type Sessions, SESSION_SECONDS } from '../access/sessions.ts'
import { pathProblem } from '../files/resource-id.ts'
import { found, refused, shownFailure } from './answers.ts'
import { type Login, loginBody } from './login-body.ts'

const account = z.strictObject({ password: z.string(), role: z.enum(ACCOUNT_ROLES).optional() })
const newPassword = z.strictObject({ password: z.string(), newPassword: z.string() })
const folder = z.strictObject({ node: z.string().min(1).max(256), path: z.string(), isPublic: z.boolean() })

interface AccountServices {
  readonly sessions: Sessions
  readonly accounts: Accounts
  readonly folders: PublicFolders
  readonly audit: Audit
}

/** Routes for logging in, and for managing accounts and public folders. */
export function accountRoutes({ sessions, accounts, folders, audit }: AccountServices): readonly ServedRoute[] {
  const routes: readonly ServedRoute[] = [
    {
      method: 'POST',
      path: '/api/auth/login',
      right: 'use:login',
      body: loginBody,
      serve: ({ body, response }) => {
        const credentials = body as Login
        audit.attribute(response, 'link' in credentials ? OPERATOR.sub : credentials.name)
        return logIn(sessions, credentials)
      },
    },
    {
      method: 'POST',
      path: '/api/auth/logout',
      right: 'use:session',
      serve: ({ request }) => sessions.logOut(request).then(() => LOGGED_OUT),
    },
    { method: 'GET', path: '/api/accounts', right: 'write:accounts', serve: async () => found(await accounts.list()) },
    {
      method: 'GET',
      path: '/api/auth/session',
      right: 'use:session',
      serve: async (exchange) => {
        exchange.response.setHeader(NODE_HEADER, sessions.url)
        return describeSession(exchange)
      },
    },
    {
      method: 'PUT',
      path: '/api/auth/password',
      right: 'write:password',
      body: newPassword,
      serve: (exchange) => changePassword(accounts, exchange),
    },
    {
      method: 'PUT',
      path: '/api/accounts/:name',
      right: 'write:accounts',
      body: account,
      serve: (exchange) => putAccount(accounts, exchange),
    },
    {
      method: 'DELETE',
      path: '/api/accounts/:name',
      right: 'write:accounts',
      serve: (exchange) => removeAccount(accounts, exchange),
    },
    { method: 'GET', path: '/api/public-folders', right: 'read:files', serve: async () => found(await folders.all()) },
    {
      method: 'PUT',
      path: '/api/public-folders',
      right: 'write:folders',
      body: folder,
      serve: (exchange) => markFolder(folders, exchange),
    },
  ]
  return routes.map((route) => ({ ...route, serve: (exchange) => route.serve(exchange).catch(shownFailure) }))
}

const LOGGED_OUT: HttpAnswer = { status: 200, body: {}, headers: { 'set-cookie': NO_SESSION_COOKIE } }

/** The name does not tell, because an earlier release may have stored an account named `guest`. */
function isGuest({ may }: HttpExchange['caller']): boolean {
  return !may('read:private')
}

function describeCaller(caller: HttpExchange['caller']): HttpAnswer {
  const { name, roles } = caller
  return found({ name, roles, isGuest: isGuest(caller) })
}

/** Describes the session. Clears an expired cookie, which would otherwise get the browser's requests rejected. */
function describeSession({ caller, request }: HttpExchange): HttpAnswer {
  const hasPassword = caller.may('write:password') && caller.id !== OPERATOR.sub
  const answer = found({ ...(describeCaller(caller).body as object), hasPassword })
  const hasEnded = isGuest(caller) && request.headers.cookie !== undefined
  return hasEnded ? { ...answer, headers: { ...answer.headers, 'set-cookie': NO_SESSION_COOKIE } } : answer
}

/** Trims the name, because phones add a space after a completed word. No account's name contains one. */
async function logIn(sessions: Sessions, credentials: Login): Promise<HttpAnswer> {
  const session = await ('link' in credentials
    ? sessions.logInByLink(credentials.link)
    : sessions.logIn(credentials.name.trim(), credentials.password))
  if (session === undefined) {
    return refused(
      401,
      'link' in credentials ? 'this link has expired or has already been used' : 'the name or the password is wrong',
    )
  }
  const { token, caller } = session
  const answer = describeCaller(caller)
  if (credentials.isBrowser) {
    return { ...answer, headers: { ...answer.headers, 'set-cookie': sessionCookie(token, SESSION_SECONDS) } }
  }
  return found({ ...(answer.body as object), token, expiresInSeconds: SESSION_SECONDS })
}

async function changePassword(accounts: Accounts, { body, caller }: HttpExchange): Promise<HttpAnswer> {
  const { password, newPassword: next } = body as z.infer<typeof newPassword>
  const problem = passwordProblem(next)
  if (problem !== undefined) return refused(400, problem)
  if ((await accounts.identify(caller.name, password)) === undefined) return refused(403, 'the password is wrong')
  if (!(await accounts.put(caller.name, next, undefined, true))) return refused(404, 'the account has been removed')
  return found({ name: caller.name })
}

async function putAccount(
  accounts: Accounts,
  { body, parameters, request: { headers }, response }: HttpExchange,
): Promise<HttpAnswer> {
  const { password, role } = body as z.infer<typeof account>
  const name = parameters['name']!
  const problem = accountNameProblem(name) ?? passwordProblem(password)
  if (problem !== undefined) return refused(400, problem)
  const mustExist = headers['if-none-match'] === '*' ? false : headers['if-match'] === '*' ? true : undefined
  const known = await accounts.find(name)
  auditAs(response, `/api/accounts/${name} (role: ${role ?? known?.value.role ?? 'user'})`)
  const isNew = known === undefined && mustExist !== true
  const conflict = isNew ? await accounts.newNameConflict(name) : undefined
  if (conflict !== undefined) return refused(409, conflict)
  if (await accounts.put(name, password, role, mustExist)) return found({ name })
  return refused(412, `the account ${name} ${mustExist === true ? 'does not exist' : 'already exists'}`)
}

async function removeAccount(accounts: Accounts, { parameters }: HttpExchange): Promise<HttpAnswer> {
  const name = parameters['name']!
  const isThere = accountNameProblem(name) === undefined && (await accounts.remove(name))
  return isThere ? found({ name }) : refused(404, 'there is no such account')
}

async function markFolder(folders: PublicFolders, { body, response }: HttpExchange): Promise<HttpAnswer> {
  const { node, path, isPublic } = body as z.infer<typeof folder>
  auditAs(response, `${node}/${path} (${isPublic ? 'public' : 'private'})`)
  const problem = path === '' ? undefined : pathProblem(path)
  if (problem !== undefined) return refused(400, problem)
  const conflict = await folders.mark({ node, path }, isPublic)
  return conflict === undefined ? found({ node, path, isPublic }) : refused(409, conflict)
}
