import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { chromium } from 'playwright-core'
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { browser, FLAGS, hasBrowser } from '../../../cli/support/browser.ts'
import { sharedFolder } from '../../../support/temp-folder.ts'
import { RACES } from './races.page.mjs'

const SCRIPT = readFileSync(new URL('races.page.mjs', import.meta.url))
const folder = sharedFolder()
let profile

/** Each port is an origin with its own databases. */
async function serveOrigin() {
  const server = createServer(({ url }, response) => {
    response.setHeader('content-type', url === '/races.js' ? 'text/javascript' : 'text/html')
    response.end(url === '/races.js' ? SCRIPT : '<title>blank</title>')
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  return `http://127.0.0.1:${server.address().port}`
}

async function openTab(origin) {
  const tab = await profile.newPage()
  const session = await profile.newCDPSession(tab)
  const faults = {
    close: () => tab.close(),
    reload: () => tab.reload(),
    'storage-full': () => session.send('Storage.overrideQuotaForOrigin', { origin, quotaSize: 1 }),
    'storage-lost': () => session.send('Storage.clearDataForOrigin', { origin, storageTypes: 'indexeddb' }),
  }
  await tab.exposeFunction('injectFault', async (kind) => void (await faults[kind]()))
  await tab.goto(origin)
  onTestFinished(() => tab.close())
  return tab
}

async function runSide([name, side]) {
  const block = () => {
    for (const endMs = Date.now() + 2500; Date.now() < endMs;);
  }
  const { run } = await new Function('return import("/races.js")')()
  return await run(name, side, (kind) => (kind === 'pause' ? block() : globalThis.injectFault(kind)))
}

describe.runIf(hasBrowser)('Chromium shows an outcome that the model can produce', () => {
  beforeAll(async () => {
    // A profile on disk has the storage engine that users have.
    profile = await chromium.launchPersistentContext(folder, { executablePath: browser, args: FLAGS })
    return () => profile.close()
  })

  // A race that is decided by a wait can go wrong on a stalled machine.
  test.each(Object.entries(RACES))('%s', { retry: 2 }, async (name, { outcomes }) => {
    const origin = await serveOrigin()
    const [a, b] = [await openTab(origin), await openTab(origin)]
    // The first tab may be closed or reloaded while it runs.
    a.evaluate(runSide, [name, 'a']).catch(() => {})
    expect(outcomes).toContain(await b.evaluate(runSide, [name, 'b']))
  })
})
