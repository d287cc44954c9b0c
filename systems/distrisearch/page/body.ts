import { MIN_PASSWORD_LENGTH } from '../auth/passwords.ts'

const SIZES = [
  ['', 'Any size'],
  ['-100000', 'Up to 100 kB'],
  ['100000-10000000', '100 kB to 10 MB'],
  ['10000000-1000000000', '10 MB to 1 GB'],
  ['1000000000-', '1 GB or more'],
]

const options = SIZES.map(([value, words]) => `<option value="${value}">${words}</option>`).join('')

function newPasswordFields(form: string, label: string): string {
  return `<label>${label} (at least ${MIN_PASSWORD_LENGTH} characters) <input id="${form}-new" type="password" autocomplete="new-password" required></label>
<label>Repeat the password <input id="${form}-repeated" type="password" autocomplete="new-password" required></label>`
}

function dialogEnd(form: string, action: string): string {
  return `<p id="${form}-problem" class="failed" role="alert"></p>
<div class="buttons"><button id="${form}-cancel" type="button">Cancel</button><button id="${form}-submit">${action}</button></div>`
}

export const BODY = `
<header><h1><a href="/">DistriSearch</a></h1><a id="state" href="#ring">…</a>
<div id="session"><span id="who" class="muted"></span><button id="open-password" class="quiet for-users" type="button" hidden>Change password</button><button id="open-user" class="quiet for-users" type="button" hidden>Add a user</button><button id="log-out" class="quiet" type="button" hidden>Log out</button></div></header>
<p id="account-news" role="status" hidden></p>
<form id="login" hidden><label>Name <input id="login-name" autocomplete="username" autocapitalize="off" spellcheck="false" maxlength="64"></label>
<label>Password <input id="login-password" type="password" autocomplete="current-password"></label><button>Log in</button>
<p id="login-problem" class="failed" role="alert"></p>
<p id="login-help" class="muted">No account yet? Ask an administrator for one. If you run this cluster, go to the folder where you set it up, run
<code>npx petrel client distrisearch login</code> and open the link that it prints.</p></form>
<main>
<form id="search" role="search">
<div class="bar"><input id="words" type="search" aria-label="Search files by their words" aria-keyshortcuts="/"
 placeholder="Search files by their words" autocomplete="off" autocapitalize="off" spellcheck="false" enterkeyhint="search" maxlength="900">
<button id="files-button" class="for-users" type="button">Upload files</button><button id="folder-button" class="for-users" type="button">Upload a folder</button></div>
<details id="filters"><summary id="filters-title">Filters</summary><div class="fields">
<label>Type <input id="type" placeholder="pdf, md" autocomplete="off" autocapitalize="off" spellcheck="false"></label>
<label>Folder <input id="folder" placeholder="reports/2026" autocomplete="off" autocapitalize="off" spellcheck="false"></label>
<label>Size <select id="size">${options}</select></label>
<label>Changed from <input id="from" type="date"></label>
<label>Changed until <input id="until" type="date"></label>
</div></details>
</form>
<input id="files-field" type="file" multiple hidden><input id="folder-field" type="file" webkitdirectory hidden>
<section id="uploads" aria-labelledby="uploads-title" hidden>
<div class="line"><h2 id="uploads-title">Uploads</h2><span id="progress" class="muted"></span><span class="buttons"><button id="replace-all" type="button" hidden>Replace all</button><button id="stop" class="quiet" type="button">Stop</button></span></div>
<ul id="transfers"></ul></section>
<section id="results" aria-label="Files">
<p id="count" class="muted" role="status"></p>
<p id="unanswered" class="note" hidden></p>
<div id="problem" class="note" role="alert" hidden><p id="reason"></p><button id="again" type="button">Try again</button></div>
<ol id="hits" aria-label="Files found"></ol>
<button id="more" type="button" hidden>Show more</button>
<div id="nothing" hidden><h2 id="headline"></h2><p id="advice"></p><button id="clear" type="button">Clear the filters</button></div>
</section>
<section id="ring" class="for-users" aria-labelledby="ring-title"><h2 id="ring-title">Nodes</h2>
<p id="stale" class="note" hidden></p>
<table><thead><tr><th scope="col">Name</th><th scope="col">State</th><th scope="col" class="number">Files</th>
<th scope="col" class="number">Size</th></tr></thead><tbody id="nodes"></tbody></table>
<ol id="news" role="log" aria-label="Node events"></ol></section>
</main>
<p id="announced" class="unseen" role="status"></p>
<div id="notice" class="line" hidden><p id="notice-text" role="alert"></p><button id="notice-close" class="quiet" type="button">Close</button></div>
<div id="veil" hidden><p>Drop files or folders to upload them</p></div>
<dialog id="question" aria-labelledby="question-title" aria-describedby="warning"><h2 id="question-title">Delete <span id="doomed"></span>?</h2>
<p id="warning"></p><p id="undeleted" class="failed" role="alert"></p>
<div class="buttons"><button id="keep" type="button">Keep it</button><button id="delete" class="danger" type="button">Delete</button></div></dialog>
<dialog id="password-dialog" aria-labelledby="password-title"><form id="password-form"><h2 id="password-title">Change your password</h2>
<p class="muted">This logs you out everywhere else.</p><input id="own-name" autocomplete="username" hidden>
<label>Current password <input id="current-password" type="password" autocomplete="current-password" required></label>
${newPasswordFields('password', 'New password')}
${dialogEnd('password', 'Change password')}</form></dialog>
<dialog id="user-dialog" aria-labelledby="user-title"><form id="user-form"><h2 id="user-title">Add a user</h2>
<label>Name <input id="user-name" autocomplete="off" autocapitalize="off" spellcheck="false" maxlength="64" required></label>
${newPasswordFields('user', 'Password')}
<label>Role <select id="user-role"><option value="user">User: reads and changes all files</option><option value="admin">Administrator: also manages users</option></select></label>
${dialogEnd('user', 'Add user')}</form></dialog>
<noscript>This page requires JavaScript.</noscript>
`
