import { cpSync, mkdirSync, symlinkSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, vi } from 'vitest'
import { ROOT } from '../../support/compiler.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

export const EXAMPLE = join(ROOT, 'examples', 'job-queue')
export const TOKEN = 'Bearer d41d8cd98f00b204'
const PATIENT = { timeout: 60_000, interval: 50 }

/** A user's project with a copy of the example. */
export function jobQueueProject(petrel = ROOT): string {
  const folder = temporaryFolder({ 'package.json': '{ "type": "module" }' })
  cpSync(EXAMPLE, folder, { recursive: true })
  mkdirSync(join(folder, 'node_modules'))
  symlinkSync(petrel, join(folder, 'node_modules', 'petrel'))
  symlinkSync(join(ROOT, 'node_modules', 'zod'), join(folder, 'node_modules', 'zod'))
  return folder
}

/** A provider that answers slowly, quotes its token, and fails every third call after its effect. */
export async function startProvider(host = '127.0.0.1') {
  const keys = new Set<unknown>()
  const provider = { port: 0, calls: 0, charged: [] as string[] }
  const server = createServer(async (request, response) => {
    const body = await text(request).catch(() => undefined)
    if (body === undefined || request.headers.authorization !== TOKEN) return void response.writeHead(401).end()
    const key = request.headers['idempotency-key']
    if (!keys.has(key)) provider.charged.push(JSON.parse(body).job)
    keys.add(key)
    const status = ++provider.calls % 3 === 0 ? 500 : 200
    setTimeout(() => response.writeHead(status).end(`for ${TOKEN}`), 100)
  })
  await new Promise<void>((resolve) => server.listen(0, host, resolve))
  onTestFinished(() => void server.close().closeAllConnections())
  provider.port = (server.address() as AddressInfo).port
  return provider
}

/** A client of the queue, which tries the servers in turn until one answers. */
export function queueAt(urls: readonly string[], headers: Record<string, string> = {}) {
  const accepted: string[] = []
  let turn = 0
  const ask = (path: string, init: RequestInit = {}) =>
    vi.waitFor(async () => {
      const url = urls[turn++ % urls.length]! + path
      const response = await fetch(url, { ...init, headers, signal: AbortSignal.timeout(3_000) })
      expect(response.status).toBeLessThan(500)
      return (await response.json()) as { readonly status: string }
    }, PATIENT)
  const put = async (job: string) => {
    const body = JSON.stringify({ payload: 'ten euros', maxAttempts: 20, backoffMs: 1 })
    expect((await ask(`/jobs/${job}`, { method: 'PUT', body })).status).toMatch(/^(created|exists)$/)
    accepted.push(job)
  }
  return {
    accepted,
    put,
    awaitStatus: (job: string, status: string) =>
      vi.waitFor(async () => expect(await ask(`/jobs/${job}`)).toMatchObject({ status }), PATIENT),
    addJobs: async (count: number) => {
      for (let added = 0; added < count; added++) await put(`job${accepted.length}`)
    },
  }
}
