import { z } from 'zod'
import type { FileVersion } from '../../../nodes/distrisearch/files/version.ts'
import { versionSchema } from '../../../nodes/distrisearch/files/version-schema.ts'
import type { ClientAnswer } from '../../../nodes/dht/messages/messages.ts'
import type { DhtRequest } from '../../../nodes/dht/messages/requests.ts'
import type { Tagged } from '../../../sim/machine/machine.ts'
import type { HttpEdgeOptions } from '../../../runtime/http/http-edge.ts'
import type { HttpAnswer, HttpExchange, HttpRoute, ServedRoute } from '../../../runtime/http/routes.ts'
import { httpAnswer } from '../../../nodes/dht/messages/key-response.ts'
import type { Desk } from '../files/desk.ts'
import { versionNotStored } from '../files/not-stored.ts'
import { insist, patience } from '../files/patience.ts'
import { resourceOf } from '../files/resource-id.ts'
import { found, refusal, refused, shownFailure } from './answers.ts'
import { listNodes } from './file-routes.ts'

const TIMEOUT_MS = 10_000
/** Fits a file's extracted text and its list of chunks. */
const MAX_VERSION_BYTES = 16 << 20

/** Internal routes for nodes and operators. */
export function nodeRoutes(desk: Desk): readonly ServedRoute[] {
  const right = 'internal:files'
  return [
    {
      method: 'POST',
      path: '/api/replication/write',
      right,
      body: versionSchema,
      mostBodyBytes: MAX_VERSION_BYTES,
      serve: ({ body }) => write(desk, body as FileVersion),
    },
    { method: 'GET', path: '/api/replication/read/:id', right, serve: (exchange) => read(desk, exchange) },
    { method: 'GET', path: '/api/replication/merkle/root', right, serve: () => merkleRoot(desk) },
    { method: 'GET', path: '/api/replication/nodes', right, serve: () => listNodes(desk) },
  ]
}

/** Stores a version with the caller's revision number. Its chunks must already be stored. */
async function write(desk: Desk, file: FileVersion): Promise<HttpAnswer> {
  const answer = await insist(desk, { type: 'STORE FILE', file }, patience(TIMEOUT_MS))
  return answer.status === 200 ? found({}) : shownFailure(versionNotStored(answer))
}

async function read(desk: Desk, { parameters }: HttpExchange): Promise<HttpAnswer> {
  const name = resourceOf(parameters['id']!)
  if (name === undefined) return refused(404, 'there is no such file')
  const answer = await insist(desk, { type: 'FIND FILE', ...name }, patience(TIMEOUT_MS))
  return answer.file === undefined ? refusal(answer) : found(answer.file)
}

async function merkleRoot(desk: Desk): Promise<HttpAnswer> {
  const answer = await desk.ask({ type: 'MERKLE ROOT' })
  return answer.root === undefined ? refusal(answer) : found({ root: answer.root })
}

const removal = z.looseObject({ type: z.literal('REMOVE'), nodeId: z.string(), force: z.boolean().optional() })

/** The membership routes that `petrel client` expects of every ring. */
export const ringRoutes: readonly HttpRoute[] = [
  ringRoute('GET', '/ring', () => ({ type: 'RING' })),
  ringRoute('GET', '/events', () => ({ type: 'EVENTS' })),
  ringRoute('POST', '/shutdown', () => ({ type: 'SHUTDOWN' })),
  {
    ...ringRoute('POST', '/events', (body) => {
      const { nodeId, force } = body as z.infer<typeof removal>
      return { type: 'REMOVE', nodeId, force }
    }),
    body: removal,
  },
]

function ringRoute(method: HttpRoute['method'], path: string, requestOf: (body: unknown) => DhtRequest): HttpRoute {
  return {
    method,
    path,
    right: 'internal:ring',
    ask: ({ id, body }) => {
      const message = { type: 'Request', id, request: requestOf(body) }
      return { type: 'storage/Request', message } as Tagged
    },
  }
}

export const ringAnswer: HttpEdgeOptions['answer'] = (message) => {
  if (message.type !== 'storage/Answer') return undefined
  const { id, answer } = (message as Tagged & { readonly message: ClientAnswer }).message
  return { id, answer: httpAnswer(answer) }
}
