import { expect, test } from 'vitest'
import { z } from 'zod'
import type { HttpRequest } from '../../../nodes/system/http/messages.ts'
import { askOf, isImmediate, route } from '../../../nodes/system/http/route.ts'
import { Router } from '../../../nodes/system/http/router.ts'
import { makeLongest } from '../../../nodes/system/testing/odd-requests.ts'
import { independentStream } from '../../../sim/random/random.ts'

const rules = {
  params: z.object({ id: z.string().max(77) }),
  body: z.object({ short: z.string().max(5000), free: z.string(), count: z.number() }),
}
const router = new Router([route('PUT /notes/:id', rules, () => 'asked')])
const isAccepted = (request: HttpRequest): boolean => !isImmediate(askOf(router, request))

function listLengths(path: string): ReadonlySet<string | undefined> {
  const request = { method: 'PUT', path, body: JSON.stringify({ short: 'a', free: 'b', count: 1 }) } as const
  const lengths = Array.from({ length: 30 }, (_, seed) => {
    const longest = makeLongest(request, independentStream(seed, 'test'), '/notes/:id', isAccepted)
    if (longest === undefined) return undefined
    const { short, free } = JSON.parse(longest.body!) as Record<string, string>
    return `${longest.path.length - '/notes/'.length} ${short!.length} ${free!.length}`
  })
  return new Set(lengths)
}

test('one text at a time is taken exactly to its limit, and a value without a limit is left alone', () => {
  expect(listLengths('/notes/n')).toEqual(new Set(['77 1 1', '1 5000 1', undefined]))
})

test('a request that is refused anyway is left alone', () => {
  expect(listLengths(`/notes/${'n'.repeat(78)}`)).toEqual(new Set([undefined]))
})
