import { spawn } from 'node:child_process'
import { warn } from '../../runner/terminal/output.ts'

/** The command that opens a file in its default application. */
const OPENERS: { readonly [platform: string]: readonly string[] } = {
  darwin: ['open'],
  win32: ['cmd', '/c', 'start', ''],
}

/** Opens a file in `BROWSER` or the default browser. Prints the path if that fails. */
export function openFile(path: string): Promise<void> {
  const chosen = process.env['BROWSER']
  const [command = '', ...args] = chosen ? [chosen] : (OPENERS[process.platform] ?? ['xdg-open'])
  return new Promise((resolve) => {
    const child = spawn(command, [...args, path], { detached: true, stdio: 'ignore' })
    child.once('error', () => {
      warn(`Could not start ${command}. Open ${path} in a browser.`)
      resolve()
    })
    child.once('spawn', resolve)
    child.unref()
  })
}
