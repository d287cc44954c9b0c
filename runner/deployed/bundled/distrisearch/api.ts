/** Files over the HTTP API of DistriSearch, as its manual describes it. */
import { createHash, createHmac } from 'node:crypto'
import type { HttpRequest } from '../../../../nodes/system/http/messages.ts'
import type { NodeId } from '../../../../sim/machine/machine.ts'
import { NODE_PORT } from '../../cluster/cluster.ts'
import { type Actor, failureOfReply, type Result } from '../../site/actor.ts'
import { describeReply, documentOf, type Endpoint, type Reply } from '../../site/http.ts'
import type { StoreRequest, Values } from '../stored-values.ts'

export const PART_STORED = 'a part of an upload was stored'
/** The `via` of a resumable upload has this after the host. */
export const IN_PARTS = ' in parts'
const STATUSES = [200, 201, 404, 409, 500, 503, 504, 507]
const FILE_BYTES = 12_000
const PART_BYTES = 3000
const PART_GAP_MS = 150
/** An upload is resumed for this long. */
const RESUME_MS = 12_000
const TOKEN_SECONDS = 60

/** The content of a file. Its first word names the write. */
export function contentOf(value: string): string {
  return `${value} `.padEnd(FILE_BYTES, 'sea bird ')
}

export function valuesOf(content: string): Values {
  const value = content.split(' ', 1)[0]!
  const zeros = content.split('\0').length - 1
  return [content === contentOf(value) ? value : `${content.length} damaged bytes, of which ${zeros} are zero`]
}

export function fileIdOf(node: string, path: string): string {
  return Buffer.from(`${node.length}:${node}${path}`).toString('base64url')
}

export class SearchApi {
  private readonly clusterKey: Buffer
  private readonly tls: Endpoint['tls']

  constructor(clusterKey: string, tls: Endpoint['tls']) {
    this.clusterKey = Buffer.from(clusterKey.trim(), 'base64url')
    this.tls = tls
  }

  /** For a request without a login. */
  endpointOf(host: NodeId): Endpoint {
    return { host, port: NODE_PORT, tls: this.tls }
  }

  /** Authenticates with the cluster key, which no rate limit counts. */
  request(actor: Actor, host: NodeId, request: HttpRequest): Promise<Reply> {
    const headers = { authorization: `Bearer ${this.signToken(actor)}` }
    return actor.request({ ...this.endpointOf(host), headers, statuses: STATUSES }, request)
  }

  async perform(actor: Actor, { action, key, value, via }: StoreRequest): Promise<Result> {
    if (via.endsWith(IN_PARTS)) return this.uploadInParts(actor, via.slice(0, -IN_PARTS.length), key, value!)
    const file = `/api/files/${fileIdOf('uploads', key)}`
    const requests: Record<StoreRequest['action'], HttpRequest> = {
      get: { method: 'GET', path: `${file}/download` },
      set: { method: 'PUT', path: `/api/files?path=${key}&overwrite=true`, body: contentOf(value ?? '') },
      delete: { method: 'DELETE', path: file },
    }
    const reply = await this.request(actor, via, requests[action])
    if (action === 'get' && reply.status === 404) return { outcome: 'ok', output: [] }
    if (reply.status === undefined || reply.status >= 300) return failureOfReply(reply)
    return { outcome: 'ok', output: action === 'get' ? valuesOf(reply.body) : null }
  }

  private async uploadInParts(actor: Actor, host: NodeId, path: string, value: string): Promise<Result> {
    const content = contentOf(value)
    const declaresHash = actor.program.ctx.random.chance(0.5)
    const sha256 = declaresHash ? createHash('sha256').update(content).digest('hex') : undefined
    const start = {
      method: 'POST',
      path: '/api/uploads',
      body: JSON.stringify({ path, sizeBytes: FILE_BYTES, sha256 }),
    }
    const started = await this.request(actor, host, start)
    if (started.status === undefined || started.status >= 300)
      return { outcome: 'fail', reason: describeReply(started) }
    const upload = `/api/uploads/${documentOf<{ upload: string }>(started).upload}`
    const untilMs = actor.nowMs + RESUME_MS
    let acknowledgedBytes = 0
    let knowsOffset = true
    let mayBeStored = false
    while (actor.nowMs < untilMs) {
      const body = content.slice(acknowledgedBytes, acknowledgedBytes + PART_BYTES)
      const isLastPart = knowsOffset && acknowledgedBytes + PART_BYTES >= FILE_BYTES
      const part = { method: 'PUT', path: `${upload}?offset=${acknowledgedBytes}&overwrite=true`, body }
      const reply = await this.request(actor, host, knowsOffset ? part : { method: 'GET', path: upload })
      const hasSucceeded = reply.status !== undefined && reply.status < 300
      // An earlier attempt with an unknown outcome may still take effect after this one.
      if (isLastPart && hasSucceeded && !mayBeStored) return { outcome: 'ok', output: null }
      mayBeStored ||= isLastPart && (hasSucceeded || failureOfReply(reply).outcome === 'info')
      if (mayBeStored) return { outcome: 'info', reason: describeReply(reply) }
      const received = hasSucceeded
        ? documentOf<{ received: number }>(reply).received
        : reply.status === 404
          ? 0
          : undefined
      if (received !== undefined && received < acknowledgedBytes) {
        const summary = `${host} had acknowledged ${acknowledgedBytes} bytes of ${path}, and now gives ${describeReply(reply)}`
        actor.report('an upload keeps its acknowledged parts', 'lost parts', summary)
      }
      if (reply.status === 404) break
      if (knowsOffset && hasSucceeded) actor.site.announce(host, PART_STORED)
      knowsOffset = hasSucceeded
      acknowledgedBytes = Math.min(received ?? acknowledgedBytes, FILE_BYTES)
      await actor.program.sleep(hasSucceeded ? PART_GAP_MS : 4 * PART_GAP_MS)
    }
    return { outcome: 'fail', reason: 'the upload was given up' }
  }

  private signToken({ program: { ctx } }: Actor): string {
    const iat = ctx.wallClock / 1000
    const identity = { sub: '.operator', username: 'operator', roles: ['admin'], jti: `${ctx.self}-${ctx.now}` }
    const claims = { ...identity, iss: 'petrel', aud: 'session', iat, exp: Math.ceil(iat + TOKEN_SECONDS) }
    const signed = [{ alg: 'HS256', typ: 'JWT' }, claims]
      .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
      .join('.')
    return `${signed}.${createHmac('sha256', this.clusterKey).update(signed).digest('base64url')}`
  }
}
