import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { createInterface } from 'node:readline'
import { chromium } from 'playwright-core'
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { browser, FLAGS, hasBrowser } from '../../cli/support/browser.ts'
import { spawn } from '../../support/child-process.ts'
import { sized } from '../../support/extended.ts'
import { sharedFolder } from '../../support/temp-folder.ts'
import { outcomesInModel, PAGE, races, stepsOf } from './races.ts'

const HTML = '<script type="module">import { actions } from "/page.js"; window.actions = actions</script>'
const folder = sharedFolder()
const EMULATE_FOCUS = 'Emulation.setFocusEmulationEnabled'
let profile
let wantsFocus = false

/** Playwright emulates focus in every page, which keeps it visible, and Chromium does not freeze a visible page. */
async function connectWithoutFocus(address) {
  const socket = new WebSocket(address)
  await once(socket, 'open')
  const transport = {
    send(message) {
      const isUnwanted = message.method === EMULATE_FOCUS && !wantsFocus
      socket.send(JSON.stringify(isUnwanted ? { ...message, params: { enabled: false } } : message))
    },
    close: () => socket.close(),
  }
  socket.addEventListener('message', ({ data }) => transport.onmessage?.(JSON.parse(data)))
  socket.addEventListener('close', () => transport.onclose?.())
  return chromium.connectOverCDP(transport, { noDefaults: true })
}

async function startChromium() {
  const child = spawn(browser, [...FLAGS, '--remote-debugging-port=0', `--user-data-dir=${folder}`, 'about:blank'])
  const address = await new Promise((resolve) =>
    createInterface(child.stderr).on('line', (line) => line.includes('ws://') && resolve(line.split(' ').at(-1))),
  )
  const connection = await connectWithoutFocus(address)
  profile = connection.contexts()[0]
  return async () => {
    await connection.close()
    child.kill()
    await once(child, 'close')
  }
}

/** Each port is an origin with its own storage and locks. Returns a function that opens a tab there. */
async function serveOrigin() {
  const server = createServer(({ url }, response) => {
    response.setHeader('content-type', url === '/page.js' ? 'text/javascript' : 'text/html')
    response.end(url === '/page.js' ? readFileSync(PAGE) : HTML)
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  return async () => {
    const tab = await profile.newPage()
    await tab.goto(`http://127.0.0.1:${server.address().port}/`)
    return tab
  }
}

/** Each begins a fault, and returns a function that ends it and gives the tab to continue with. */
const FAULTS = {
  async close(tab, openTab) {
    await Promise.all([tab.waitForEvent('close'), tab.close({ runBeforeUnload: true })])
    return openTab
  },
  async reload(tab) {
    await tab.reload()
    return () => tab
  },
  async freeze(tab) {
    const session = await profile.newCDPSession(tab)
    await session.send('Page.setWebLifecycleState', { state: 'frozen' })
    return async () => {
      await session.send('Page.setWebLifecycleState', { state: 'active' })
      wantsFocus = true
      await session.send(EMULATE_FOCUS, { enabled: true })
      wantsFocus = false
      return tab
    }
  },
  async offline(tab) {
    await profile.setOffline(true)
    return () => profile.setOffline(false).then(() => tab)
  },
}

async function runInChromium(race, possible) {
  const openTab = await serveOrigin()
  const tabs = [await openTab(), await openTab()]
  const shown = []
  // Only the actions that read something have outcomes, so only those are repeated until the browser has caught up.
  const perform = async (name, index) => {
    const findImpossible = async () => {
      const outcomes = (await tabs[index].evaluate(`actions.${name}()`)) ?? []
      shown.push(...outcomes)
      return outcomes.filter((outcome) => !possible.includes(outcome))
    }
    if (name !== undefined) await expect.poll(findImpossible, { timeout: 30_000 }).toEqual([])
  }
  let endFault
  for (const { first, second, fault } of stepsOf(race)) {
    if (fault === 'end') tabs[1] = await endFault()
    else if (fault !== undefined) endFault = await FAULTS[fault](tabs[1], openTab)
    await Promise.all([first, second].map(perform))
  }
  await Promise.all(tabs.map((tab) => tab.close()))
  return shown
}

describe.runIf(hasBrowser)('the model can produce every outcome that Chromium shows', () => {
  beforeAll(startChromium)

  test.each(Object.keys(races))('%s', async (race) => {
    const possible = await outcomesInModel(race, 40)
    for (let trial = 0; trial < sized(1, 10); trial++) expect(await runInChromium(race, possible)).not.toEqual([])
  })
})
