import { EventEmitter } from 'node:events'
import { expect, onTestFinished, test, vi } from 'vitest'
import { output, project, run, runIn } from './support/programs.ts'

test('path functions and parseArgs use the simulated working directory and arguments', async () => {
  const source = `
    import fs from 'node:fs'
    import path from 'node:path'
    import { pathToFileURL } from 'node:url'
    import { parseArgs } from 'node:util'
    console.log(path.resolve('data'), path.relative('.', '/app/a'), pathToFileURL('data').href)
    fs.mkdirSync('data')
    process.chdir('data')
    console.log(path.resolve(), parseArgs({ strict: false }).values.port)`
  const world = await run({ n1: source }, { options: { arguments: ['--port=7'] } })
  expect(output(world)).toEqual(['/app/data a file:///app/data', '/app/data 7'])
})

test.each([
  [{}, 'aa,b,z 1,234.5 en-US 0'],
  [{ LANG: 'da_DK.UTF-8', TZ: 'Asia/Tokyo' }, 'b,z,aa 1.234,5 da-DK 9'],
  [{ LANG: 'da_DK.UTF-8', LC_ALL: 'C', TZ: ':UTC' }, 'aa,b,z 1,234.5 en-US 0'],
])('locale and time zone come from env %o, not from the host', async (env, expected) => {
  vi.stubEnv('TZ', 'America/Lima')
  onTestFinished(() => void vi.unstubAllEnvs())
  const source = `
    const sorted = ['z', 'aa', 'b'].sort((a, b) => a.localeCompare(b)).join()
    console.log(sorted, 1234.5.toLocaleString('default'), new Intl.NumberFormat().resolvedOptions().locale, new Date(0).getHours())`
  expect(output(await run({ n1: source }, { options: { env } }))).toEqual([expected])
  expect(new Date(0).getHours()).toBe(19)
})

test('an unknown time zone is rejected', async () => {
  await expect(run({ n1: '' }, { options: { env: { TZ: 'Atlantis' } } })).rejects.toThrow(
    'Unknown time zone TZ=Atlantis',
  )
})

test('diagnostics channels, async hooks and changes to built-in modules do not leak to other nodes or runs', async () => {
  const source = `
    import { AsyncResource, createHook } from 'node:async_hooks'
    import channels from 'node:diagnostics_channel'
    import { EventEmitter } from 'node:events'
    import util from 'node:util'
    const show = () => console.log(EventEmitter.defaultMaxListeners, util.inspect.defaultOptions.depth, util.patched, channels.hasSubscribers('orders'))
    show()
    EventEmitter.defaultMaxListeners = 50
    util.inspect.defaultOptions.depth = 9
    util.patched = true
    channels.subscribe('orders', (from) => console.log('from', from))
    createHook({ init: (id, type) => type === 'Order' && console.log('hook') }).enable()
    setTimeout(() => { show(); channels.channel('orders').publish(process.env.HOSTNAME); new AsyncResource('Order') }, 10)
    setTimeout(() => {}, 100)`
  const folder = project({ 'n1.ts': source, 'n2.ts': source })
  for (const seed of [1, 2]) {
    const world = await runIn(folder, ['n1', 'n2'], { seed })
    for (const node of ['n1', 'n2'])
      expect(output(world, node)).toEqual(['10 2 undefined false', '50 9 true true', `from ${node}`, 'hook'])
  }
  expect(EventEmitter.defaultMaxListeners).toBe(10)
})
