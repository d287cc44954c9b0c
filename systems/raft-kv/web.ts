import { z } from 'zod'
import { dictionaryPage } from './page/document.ts'
import type { Withdraw } from '../../nodes/raft/messages/asking.ts'
import type { HttpQuestion } from '../../runtime/http/routes.ts'
import type { SystemWeb } from '../replicated/system.ts'

const PATH = '/api/value'

const writeSchema = z.strictObject({
  value: z.string(),
  /** Writes only if the key has this value. Null requires that the key does not exist. */
  expected: z.string().nullable().optional(),
})

/** Wraps a command builder that needs the `key` query parameter. */
function withKey(words: (key: string, question: HttpQuestion) => readonly string[]) {
  return (question: HttpQuestion): readonly string[] | string => {
    const { key } = question.query
    return key === undefined ? `Name the key: ${PATH}?key=bird.` : words(key, question)
  }
}

/** Exposes the client's commands over HTTP. */
export const raftKvWeb: SystemWeb = {
  page: dictionaryPage('raft-kv', PATH),
  withdraw: (id): Withdraw => ({ type: 'Withdraw', id }),
  routes: [
    { method: 'GET', path: PATH, words: withKey((key) => ['get', key]), statusOfNo: 404 },
    {
      method: 'PUT',
      path: PATH,
      body: writeSchema,
      words: withKey((key, { body }) => {
        const { value, expected } = body as z.infer<typeof writeSchema>
        if (expected === undefined) return ['set', key, value]
        return expected === null ? ['add', key, value] : ['cas', key, expected, value]
      }),
      statusOfNo: 409,
    },
    { method: 'DELETE', path: PATH, words: withKey((key) => ['delete', key]), statusOfNo: 404 },
    { method: 'GET', path: '/api/leader', words: () => ['leader'], statusOfNo: 503 },
    // Succeeds even without a quorum, because the body reports each server's status.
    { method: 'GET', path: '/api/status', words: () => ['status'], statusOfNo: 200 },
  ],
}
