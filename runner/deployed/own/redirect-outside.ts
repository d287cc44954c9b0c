/**
 * Preloaded into each simulated node. It sends the calls to an outside service to the host of its fake, whatever that
 * service's URL is. A URL on loopback or with a path could not be redirected by its host name.
 */
const urlsByName = JSON.parse(process.env['PETREL_FAKES']!) as Readonly<Record<string, string>>
const longestFirst = Object.entries(urlsByName).sort(([, one], [, other]) => other.length - one.length)
const ownFetch = fetch

globalThis.fetch = (target, options) => {
  const [name, url] = longestFirst.find(([, base]) => String(target).startsWith(`${base}/`)) ?? []
  return ownFetch(url === undefined ? target : `http://${name}${String(target).slice(url.length)}`, options)
}
