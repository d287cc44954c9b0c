/** Imports that only a bundler understands. */
export const PAGE_ADVICE =
  "Give the role a browser and a page, such as page: './index.html' or page: './store.ts', which Vite builds."

const FRONT_END_FILE =
  /\.(?:css|s[ac]ss|less|styl|vue|svelte|svg|png|jpe?g|gif|webp|avif|woff2?|mp[34]|ogg|wav)$|\?(?:raw|url|inline|worker)\b|^(?:virtual:|[@~]\/|\$lib\b)/

export function isForBundler(specifier: string): boolean {
  return FRONT_END_FILE.test(specifier)
}
