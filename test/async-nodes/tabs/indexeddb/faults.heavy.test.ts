import { describe, expect, test } from 'vitest'
import { role } from '../../../../index.ts'
import { failureReport } from '../../../../reports/failure/failure.ts'
import { storyOf } from '../../../../reports/failure/story.ts'
import { PLAIN } from '../../../../reports/text/style.ts'
import { define, runWith, sleep, sweep } from '../../support.ts'

const resultOf = (request) =>
  new Promise((resolve, reject) =>
    Object.assign(request, { onsuccess: () => resolve(request.result), onerror: () => reject(request.error) }),
  )
const endOf = (transaction) =>
  new Promise((resolve, reject) =>
    Object.assign(transaction, { oncomplete: resolve, onabort: () => reject(transaction.error) }),
  )

function open() {
  const request = indexedDB.open('db')
  request.onupgradeneeded = () => request.result.createObjectStore('items')
  return resultOf(request)
}

async function change(db, work, durability = 'default') {
  const transaction = db.transaction('items', 'readwrite', { durability })
  work(transaction.objectStore('items'))
  await endOf(transaction)
}

const listKeys = (db) => resultOf(db.transaction('items').objectStore('items').getAllKeys())

/** A tab whose value is what it has last read from the database. */
function savingTab({ durability = 'default', reopens = true, ...options } = {}) {
  const start = async () => {
    const view = { db: await open(), items: [] }
    const reopen = async () => Object.assign(view, { db: Object.assign(await open(), { onclose: reopenLater }) })
    const reopenLater = () => reopens && setTimeout(() => reopen().catch(reopenLater), 500)
    view.db.onclose = reopenLater
    view.items = await listKeys(view.db)
    return view
  }
  const add = async (view, draw) => {
    const item = draw.unique()
    await change(view.db, (store) => store.put(true, item), durability)
    view.items = await listKeys(view.db)
  }
  return role({ browser: 'default', start, actions: { add }, read: ({ items }) => items, ...options })
}

const verdictOf = async (tab, kinds, runs = 30) => {
  const { verdict, failures } = await sweep(define({ tab }, { exactlyOnce: (items) => items, faults: { kinds } }), runs)
  return failures[0]?.violation.property ?? verdict
}

describe('a tab that saves to IndexedDB', () => {
  test('keeps its commits through closes, reloads and freezes', async () => {
    expect(await verdictOf(savingTab(), ['close', 'reload', 'freeze'])).toBe('ok')
  })

  test('survives aborts and a full quota, which leave an outcome unknown', async () => {
    expect(await verdictOf(savingTab(), ['storage-abort', 'storage-full'])).toBe('ok')
  })

  test.each([
    ['default', 'exactly once'],
    ['strict', 'ok'],
  ])('with %s durability, under power loss: %s', async (durability, verdict) => {
    expect(await verdictOf(savingTab({ durability }), ['browser-power-loss'])).toBe(verdict)
  })

  test.each([
    [false, 'actions succeed again'],
    [true, 'ok'],
  ])('that reopens a lost connection (%s): %s', async (reopens, verdict) => {
    expect(await verdictOf(savingTab({ reopens }), ['storage-lost'])).toBe(verdict)
  })

  test('has no IndexedDB if its role turns it off', async () => {
    expect(await verdictOf(savingTab({ indexedDB: false }), [], 1)).toBe('no machine throws')
  })
})

test('a full quota keeps localStorage from growing, but not from shrinking', async () => {
  const results = []
  const start = async () => {
    localStorage.setItem('key', 'long')
    await sleep(1000)
    results.length = 0
    for (const value of ['longer', 'a'])
      results.push(await (async () => localStorage.setItem('key', value))().catch(({ name }) => name))
  }
  const faults = [{ kind: 'storage-full', node: 'tab', atMs: 800, forMs: 2000 }]
  await runWith(define({ tab: role({ browser: 'default', start }) }, { actions: 0 }), { faults })
  expect(results).toEqual(['QuotaExceededError', undefined])
})

test('a frozen tab holds its transaction, until the browser aborts it after a minute', async () => {
  let waitedMs, keys
  const holder = async () => {
    const store = (await open()).transaction('items', 'readwrite').objectStore('items')
    const untilMs = Date.now() + 2000
    const spin = () => Date.now() < untilMs && (store.put(1, 'key').onsuccess = spin)
    spin()
  }
  const reader = async () => {
    const db = await open()
    await sleep(1500)
    const sinceMs = Date.now()
    keys = await listKeys(db)
    waitedMs = Date.now() - sinceMs
  }
  const [first, second] = [holder, reader].map((start) => role({ browser: 'default', start }))
  const scenario = define({ holder: first, reader: second }, { actions: 0 })
  await runWith(scenario, {
    faults: [{ kind: 'freeze', node: 'holder', atMs: 1000, forMs: 100_000 }],
    calmAtMs: 110_000,
  })
  expect(keys).toEqual([])
  expect(waitedMs).toBeGreaterThanOrEqual(59_000)
  expect(waitedMs).toBeLessThanOrEqual(80_000)
})

test('FileReader reads a file that was stored, with its name', async () => {
  let text
  const start = async () => {
    const db = await open()
    await change(db, (store) => store.put({ file: new File(['contents'], 'name.txt') }, 'key'))
    const { file } = await resultOf(db.transaction('items').objectStore('items').get('key'))
    const reader = new FileReader()
    reader.onload = () => (text = `${file.name} ${reader.result}`)
    reader.readAsText(file)
  }
  await runWith(define({ tab: role({ browser: 'default', start }) }, { actions: 0 }))
  expect(text).toBe('name.txt contents')
})

describe('two tabs that drain one outbox', () => {
  function createScenario(isLocked) {
    const server = role({
      start(node) {
        const items = []
        node.serve(async (request) => Response.json(items.push(await request.text())))
        return items
      },
      read: (items) => items,
    })
    const drain = async (db) => {
      for (const item of await listKeys(db)) {
        await fetch('/items', { method: 'POST', body: item })
        await change(db, (store) => store.delete(item))
      }
    }
    const add = async (db, draw) => {
      const item = draw.unique()
      await change(db, (store) => store.put(true, item))
      await (isLocked ? navigator.locks.request('outbox', () => drain(db)) : drain(db))
    }
    const tab = role({ browser: 'default', count: 2, start: open, actions: { add } })
    return define({ server, tab }, { actions: 12, exactlyOnce: (items) => items, faults: { kinds: [] } })
  }

  test('send an item twice without a lock, and the trace names the store, the key and the line', async () => {
    const [failure] = (await sweep(createScenario(false), 30)).failures
    const report = failureReport(storyOf(failure), PLAIN)
    expect(report).toContain('took effect 2 times')
    expect(report).toMatch(/puts in "items" 'v\d+' = true\s+\S*faults\.heavy\.test\.ts:\d+/)
    expect(report).toMatch(/reads "items" keys \[ 'v\d+'/)
  })

  test('pass with a lock', async () => {
    expect((await sweep(createScenario(true), 30)).verdict).toBe('ok')
  })
})
