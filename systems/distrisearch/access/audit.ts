import type { IncomingMessage, ServerResponse } from 'node:http'
import type { AuditLog } from '../auth/audit-log.ts'
import type { AnyRoute } from '../../../runtime/http/routes.ts'
import { resourceOf } from '../files/resource-id.ts'

const REFUSALS: ReadonlySet<number> = new Set([401, 403, 429])

const resources = new WeakMap<ServerResponse, string>()

/** Names what a request acts on, where its URL does not. A request that is named is logged even if it only reads. */
export function auditAs(response: ServerResponse, resource: string): void {
  resources.set(response, resource)
}

/** Logs the outcome of every modifying request and every denied request. */
export class Audit {
  private readonly log: AuditLog
  private readonly users = new WeakMap<ServerResponse, string>()

  constructor(log: AuditLog) {
    this.log = log
  }

  /** Records who made the request. For a login, this is the claimed name. */
  attribute(response: ServerResponse, user: string): void {
    this.users.set(response, user)
  }

  close(): Promise<void> {
    return this.log.close()
  }

  follow({ method, url = '', socket }: IncomingMessage, { path }: AnyRoute, response: ServerResponse): void {
    const { remoteAddress = '' } = socket
    response.once('close', () => {
      const { statusCode, writableFinished } = response
      const isRefused = REFUSALS.has(statusCode)
      if (!isRefused && !resources.has(response) && (method === 'GET' || method === 'HEAD')) return
      this.log.write({
        user_id: this.users.get(response) ?? 'guest',
        action: `${method} ${path}`,
        resource: resources.get(response) ?? resourceIn(url),
        ip_address: remoteAddress,
        result: writableFinished
          ? `${isRefused ? 'refused' : statusCode < 400 ? 'done' : 'failed'} ${statusCode}`
          : 'broken off',
      })
    })
  }
}

/** Replaces a file's id with its readable name. */
function resourceIn(url: string): string {
  const [, id = ''] = /^\/api\/files\/([\w-]+)/.exec(url) ?? []
  const name = resourceOf(id)
  return name === undefined ? url : `${name.node}/${name.path}`
}
