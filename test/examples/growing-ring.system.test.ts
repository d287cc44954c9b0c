import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { ROOT } from '../support/compiler.ts'
import { spawn } from '../support/child-process.ts'

test(
  'the growing-ring example adds nodes, moves keys and removes nodes',
  {
    timeout: 240_000,
  },
  async () => {
    const example = spawn(process.execPath, ['example.mjs'], { cwd: join(ROOT, 'examples', 'growing-ring') })
    let text = ''
    for (const output of [example.stdout, example.stderr]) output.on('data', (chunk: Buffer) => (text += String(chunk)))
    const closed = new Promise<number | null>((resolve) => void example.once('close', resolve))
    onTestFinished(async () => {
      example.kill('SIGKILL')
      await closed
    })
    expect([await closed, text]).toEqual([
      0,
      expect.stringMatching(/^The first node founds[^]*All went as it should\.\n$/),
    ])
    expect(text).toMatch(/The log of the first: New event received: ADD \w+ http:\/\/127\.0\.0\.1:\d+/)
    expect(text).toMatch(/of 20 keys moved/)
  },
)
