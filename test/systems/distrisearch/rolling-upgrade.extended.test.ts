import { setTimeout } from 'node:timers/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { reservePorts } from '../../support/ports.ts'
import { searchAccess } from '../../../systems/distrisearch/access/operator.ts'
import { ROOT } from '../../support/compiler.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { running } from '../cluster/support/running.ts'
import { otherCode } from '../support/other-code.ts'

/** Set the variable to the folder of a built release, to upgrade from that instead. */
const PREVIOUS_VERSION = process.env['PETREL_TEST_PREVIOUS_RELEASE'] ?? ROOT

/** The next version sends its coordinator a message type that this version does not know. */
const NEXT_VERSION = {
  'nodes/distrisearch/messages/protocol.js': ['Heeded: {', 'Greeting: { transport: contents }, Heeded: {'],
  'nodes/distrisearch/roster/roster.js': [
    'roster.holdings = holdings;',
    "roster.holdings = holdings; ctx.send(from, { type: 'Greeting' }); ctx.note('greets');",
  ],
} as const

test(
  'a rolling upgrade loses nothing while a client uploads and searches',
  {
    timeout: 280_000,
  },
  async () => {
    const ports = await reservePorts(3)
    const urls = ports.map((port) => `https://127.0.0.1:${port}`)
    const addresses = ports.map((port, place) => `n${place + 1} 127.0.0.1:${port}`).join('\n')
    const folder = temporaryFolder({ addresses })
    const setup = ['setup', 'distrisearch', '--addresses', 'addresses', '--directory', 'ring']
    expect(await running(setup, folder, {}, PREVIOUS_VERSION).closed).toBe(0)
    const asOperator = searchAccess.fetch(join(folder, 'ring/configuration/access.key'))
    const start = async (place: number, code: string) => {
      const node = running(['node', 'distrisearch', `n${place + 1}`, '--directory', 'ring'], folder, {}, code)
      const isReady = async () => (await asOperator(`${urls[place]}/health/ready`).catch(() => undefined))?.status
      await expect.poll(isReady, { timeout: 60_000 }).toBe(200)
      return node
    }
    const nodes = await Promise.all(urls.map((_, place) => start(place, PREVIOUS_VERSION)))

    /** Fail over to the next node, as a real client would. */
    let turn = 0
    const ask = async (path: string, options: RequestInit = {}): Promise<Response> => {
      for (let tries = 0; tries < 60; tries++) {
        const response = await asOperator(`${urls[turn++ % 3]}${path}`, options).catch(() => undefined)
        if (response?.ok === true) return response
        await setTimeout(100)
      }
      throw new Error(`no node answers ${path}`)
    }
    const uploaded: string[] = []
    const over = new AbortController()
    const client = (async () => {
      while (!over.signal.aborted) {
        const word = `bird${uploaded.length}`
        await ask(`/api/files?path=${word}.txt`, { method: 'PUT', body: `a ${word}` })
        uploaded.push(word)
        const earlier = uploaded[Math.floor(uploaded.length / 2)]!
        for (const sought of [word, earlier]) {
          const answer = (await (await ask(`/api/search?thorough=true&q=${sought}`)).json()) as SearchAnswer
          expect(
            answer.hits.map(({ path }) => path),
            `answer: ${JSON.stringify(answer)}`,
          ).toEqual([`${sought}.txt`])
        }
      }
    })()
    const next = otherCode(NEXT_VERSION)
    const upgrade = async (): Promise<void> => {
      for (const [place, node] of nodes.entries()) {
        const before = uploaded.length
        node.signal('SIGTERM')
        expect(await node.closed).toBe(0)
        await expect.poll(() => uploaded.length, { timeout: 60_000 }).toBeGreaterThan(before)
        nodes[place] = await start(place, next)
      }
    }
    await Promise.race([upgrade(), client])
    over.abort()
    await client
    await expect.poll(() => nodes.every((node) => node.text().includes('greets')), { timeout: 30_000 }).toBe(true)
    for (const word of uploaded) {
      const { hits } = (await (await ask(`/api/search?thorough=true&q=${word}`)).json()) as SearchAnswer
      expect(await (await ask(`/api/files/${hits[0]!.id}/download`)).text()).toBe(`a ${word}`)
    }
  },
)

interface SearchAnswer {
  readonly hits: readonly { readonly id: string; readonly path: string }[]
}
