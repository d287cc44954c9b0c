import { z } from 'zod'
import { defineSystem } from '../../nodes/system/define-system.ts'
import { respondNow, route } from '../../nodes/system/http/route.ts'
import { replicated } from '../../nodes/replicated/replicated.ts'

const locks = replicated({
  command: z.object({ lock: z.string() }),
  answer: z.discriminatedUnion('status', [
    z.object({ status: z.enum(['free', 'stale']) }),
    z.object({ status: z.literal('held'), since: z.number() }),
  ]),
  empty: () => new Map<string, number>(),
  apply: (held, { lock }, { nowMs }) => {
    if (lock === '') return { status: 'stale' }
    return held.has(lock) ? { status: 'held', since: nowMs } : { status: 'free' }
  },
})

const routes = [
  route('GET /:lock', {}, ({ params }) => params),
  route('DELETE /:lock', {}, () => respondNow({ status: 403 })),
]
export const system = defineSystem({ name: 'locks', roles: { server: locks.role({ count: 3, routes }) } })
