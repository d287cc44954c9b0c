/** A deployed sweep is that of a scenario of its own, so that tokens, workers and reports need only its name. */
const SUFFIX = '@deployed'

export function isDeployedName(name: string): boolean {
  return name.endsWith(SUFFIX)
}

export function deployedName(name: string): string {
  return originalName(name) + SUFFIX
}

/** Returns any other name unchanged. */
export function originalName(name: string): string {
  return isDeployedName(name) ? name.slice(0, -SUFFIX.length) : name
}
