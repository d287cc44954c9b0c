import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'

/**
 * Runs a shell command, and throws unless it prints `output` and ends with `exitCode`. A command that runs until it is
 * interrupted gets Ctrl+C when it has printed `output` and `meanwhile`, which gets the text so far, has ended.
 */
export async function check(command, { exitCode, output, runsUntilInterrupted = false, meanwhile = async () => {} }) {
  const child = spawn(command, { shell: true, detached: true, stdio: ['ignore', 'pipe', 'pipe'] })
  const closed = once(child, 'close')
  let printed = ''
  const hasPrinted = new Promise((resolve) => {
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (text) => {
        printed += text
        if (output.test(printed)) resolve(true)
      })
    child.on('close', () => resolve(output.test(printed)))
  })
  assert.ok(await hasPrinted, `${command} did not print ${output}:\n${printed}`)
  if (runsUntilInterrupted) {
    try {
      await meanwhile(printed)
    } finally {
      process.kill(-child.pid, 'SIGINT')
    }
  }
  const [status] = await closed
  assert.ok(runsUntilInterrupted || status === exitCode, `${command} exited with ${status}:\n${printed}`)
  process.stdout.write(`ok: ${command}\n`)
}
