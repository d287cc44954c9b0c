/** The secrets among the variables of a recording's processes. */
import { isSecretVariable, secretValues, type Variables } from '../../../../sim/process/secret-variables.ts'
import { mayBeCredential } from './credentials.ts'
import type { FieldRules } from './field-rules.ts'
import type { Secret } from './secret.ts'

const PASSWORD_VARIABLE = /pass|pwd|(?:^|_)(?:pin|pw)(?:_|$)/i
const DATABASE_VARIABLE = /(?:^|_)(?:db|database|pg|postgres|mysql|maria|mongo|redis)/i

export interface VariableSecret extends Secret {
  readonly variable: string
  /** A simulated database has a password of its own. */
  readonly isOfDatabase: boolean
}

export function secretNameOf(variable: string): string {
  return variable.replaceAll(/[^\w.-]/g, '_')
}

/** Each value once, under the first variable that has it. */
export function variableSecretsOf(environments: readonly Variables[], rules: FieldRules): VariableSecret[] {
  const secrets = new Map<string, VariableSecret>()
  const partCounts = new Map<string, number>()
  for (const variables of environments) {
    const whole = Object.entries(variables).flatMap(([variable, value = '']) =>
      isSecretVariable(variable) || rules.of(variable) === 'mask' ? [[value, variable] as const] : [],
    )
    for (const [value, variable] of [...whole, ...secretValues(variables)]) {
      if (secrets.has(value) || !mayBeCredential(value) || rules.of(variable) === 'keep') continue
      // The password in a URL, or one key of a list, is not the value of its variable.
      const part = variables[variable] === value ? undefined : (partCounts.get(variable) ?? 0) + 1
      if (part !== undefined) partCounts.set(variable, part)
      const name = secretNameOf(part === undefined ? variable : `${variable}_${part}`)
      const isPassword = PASSWORD_VARIABLE.test(variable) || !isSecretVariable(variable)
      secrets.set(value, { name, value, variable, isPassword, isOfDatabase: DATABASE_VARIABLE.test(variable) })
    }
  }
  return [...secrets.values()]
}

/** The variables that may hold a key, however short or common their values are. */
export function keyVariablesOf(environments: readonly Variables[]): Secret[] {
  const keys = new Map<string, Secret>()
  for (const [variable, value = ''] of environments.flatMap((variables) => Object.entries(variables)))
    if (value !== '' && !keys.has(value) && (/secret|key|jwt/i.test(variable) || isSecretVariable(variable)))
      keys.set(value, { name: secretNameOf(variable), value, isPassword: false })
  return [...keys.values()]
}

/** What the other variables say, such as the name of the project and that of its database. */
export function plainValuesOf(environments: readonly Variables[]): string[] {
  return environments
    .flatMap((variables) => Object.entries(variables))
    .flatMap(([variable, value = '']) =>
      isSecretVariable(variable) ? [] : value.replace(/(:\/\/[^\s/:@]*):[^\s/]+@/, '$1@'),
    )
}
