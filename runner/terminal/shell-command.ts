/** Commands for the user to copy: for PowerShell on Windows, and otherwise for a POSIX shell. */
import { shellWords } from '../../nodejs/helpers/command-line.ts'
import { quoted } from '../../reports/text/quoted.ts'

export type Shell = 'posix' | 'powershell'

/** Git Bash sets MSYSTEM. */
const USER_SHELL: Shell = process.platform === 'win32' && !process.env['MSYSTEM'] ? 'powershell' : 'posix'

/** PowerShell also takes typographic quotes for quotes. */
function literal(text: string): string {
  return `'${text.replaceAll(/['‘’‚‛]/g, '$&$&')}'`
}

/** PowerShell drops a bare `--` before a script such as npx, and splits `-a.b` in two. */
function powershellWord(word: string): string {
  return /^(?:[\w./\\][\w./\\:=-]*|--?\w[\w-]*)$/.test(word) ? word : literal(word)
}

/** The variables apply to this command only. */
export function shellCommand(
  words: readonly string[],
  variables: Readonly<Record<string, string>> = {},
  shell: Shell = USER_SHELL,
): string {
  const entries = Object.entries(variables)
  if (shell === 'posix')
    return [...entries.map(([name, value]) => `${name}=${quoted(value)}`), ...words.map(quoted)].join(' ')
  const command = words.map(powershellWord).join(' ')
  return [
    ...entries.map(([name, value]) => `$env:${name}=${literal(value)}`),
    command.startsWith("'") ? `& ${command}` : command,
    ...entries.map(([name]) => `$env:${name}=$null`),
  ].join('; ')
}

/** Like `shellCommand`, for a value and a command that are already quoted for a POSIX shell. */
export function withVariable(name: string, value: string, command: string, shell: Shell = USER_SHELL): string {
  if (shell === 'posix') return `${name}=${value} ${command}`
  return shellCommand(shellWords(command), { [name]: shellWords(value).join(' ') }, shell)
}
