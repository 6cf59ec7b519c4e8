// Client for this member's REST API.

import { signIn } from "./dialogs.js";

// What the member's texts, which are Patroni's, do not say. By error code.
const ADVICE = {
  conflict: "The cluster has changed meanwhile",
  no_candidate: "The chosen member cannot become the leader now",
  nothing_to_do: "There was nothing to do",
  already_scheduled: "Cancel the scheduled restart first",
  access_denied: "This member does not allow requests from this browser",
  busy: "The member is busy; try again later",
};

// The member has responded with an error.
export class Refused extends Error {
  constructor(status, code, text) {
    const detail = text || `status ${status}`;
    super(status === 401 ? "You need to sign in for this." : code in ADVICE ? `${ADVICE[code]} (${detail}).` : detail);
    Object.assign(this, { status, code });
  }
}

// Parses JSON so that each number keeps its spelling. Otherwise `1.0` or a very large number would change.
export const exactJson = text => JSON.parse(text, (_, value, context) => typeof value === "number" && JSON.rawJSON ? JSON.rawJSON(context.source) : value);

let credentials = null, user = null, asking = null, declined = false;

// The cluster's name, once the member has reported it.
let scope = "";

export const signedInAs = () => user;

// True if the user cancelled the sign-in dialog. Read requests then stop prompting.
export const isAnonymous = () => declined;

export function signOut() {
  credentials = user = null;
}

// Milliseconds. A read may wait for other members; a change may wait for the DCS.
const READ_TIMEOUT = 5000, CHANGE_TIMEOUT = 60_000;

// The server sends a comment every 10 s.
const STREAM_TIMEOUT = 25_000;

// The signal also ends a response whose body stalls.
function sendWith(login, path, method, body, signal) {
  const headers = { "Tamada-Recipient": `${encodeURIComponent(scope)}//`, ...login };
  if (body !== null) headers["Content-Type"] = "application/json";
  // A client certificate is one of the browser's credentials. Over HTTP they are omitted, because the member cannot recognize the
  // console there, and its challenge would make the browser show its own sign-in prompt.
  const ofBrowser = location.protocol === "https:" ? "same-origin" : "omit";
  return fetch(".." + path, { method, headers, signal, credentials: ofBrowser, body: body === null ? undefined : JSON.stringify(body) });
}

// A page can stay open while its address goes to another service. The password therefore goes only to a server that has just
// demanded it, and that the browser has verified or that has confirmed the cluster's name.
async function send(path, method, body, signal) {
  const response = await sendWith({}, path, method, body, signal);
  const known = location.protocol === "https:" || response.headers.get("Tamada-Recipient") === "checked";
  return response.status === 401 && credentials && known ? sendWith({ Authorization: credentials }, path, method, body, signal) : response;
}

// Prompts for credentials, once for all waiting requests. Returns false if the user cancels.
export async function identified(rejected = null) {
  asking ??= signIn(rejected).finally(() => { asking = null; });
  const given = await asking;
  declined = !given;
  if (!given) return false;
  const utf8 = new TextEncoder().encode(`${given.user}:${given.password}`);
  credentials = "Basic " + btoa(String.fromCharCode(...utf8));
  user = given.user;
  return true;
}

// Whether a proxy reports that it cannot reach the member.
const isFromProxy = ({ status, headers }) => status >= 502 && !headers.has("Tamada-Recipient") && !headers.has("Tamada-Error");

export async function ask(path, method = "GET", body = null) {
  const used = credentials, usedBy = user;
  const timeout = method === "GET" ? READ_TIMEOUT : CHANGE_TIMEOUT;
  let response, text;
  try {
    response = await send(path, method, body, AbortSignal.timeout(timeout));
    text = await response.text();
    if (isFromProxy(response)) throw new Error(response.statusText);
  } catch (problem) {
    const what = problem.name === "TimeoutError" ? `did not respond within ${timeout / 1000} s` : "is unreachable";
    throw new Error(`This member ${what}.${method === "GET" ? "" : " It may still have executed the request."}`);
  }
  if (response.status === 401) {
    if (credentials === used) signOut();
    if (credentials || (!(declined && method === "GET") && await identified(usedBy))) return ask(path, method, body);
  }
  if (!response.ok) throw new Refused(response.status, response.headers.get("Tamada-Error"), text);
  const parse = path.startsWith("/config") ? exactJson : JSON.parse;
  const answer = (response.headers.get("Content-Type") || "").startsWith("application/json") ? parse(text) : text;
  if (path === "/live") scope ||= answer.scope ?? "";
  return answer;
}

// Sends a request to another member through this one.
export const askMember = (name, path) => ask(`/members/${encodeURIComponent(name)}/${path}`);

export async function orNull(promise) {
  try { return await promise; } catch { return null; }
}

export const pause = milliseconds => new Promise(resolve => setTimeout(resolve, milliseconds));

// Sends a command and polls for its result, so that no connection stays open.
export async function command(path, method, body) {
  const begun = await ask(`${path}${path.includes("?") ? "&" : "?"}async=true`, method, body);
  for (;;) {
    const operation = await ask(`/operations/${begun.operation}`).catch(problem => {
      throw new Error(`The command was accepted, but its result is unknown. ${problem.message}`);
    });
    if (operation.status === null) { await pause(200); continue; }
    if (operation.status >= 400) throw new Refused(operation.status, operation.error, operation.answer);
    return operation.answer;
  }
}

// Calls the listener for each event, and when the stream opens or closes. Reconnects forever.
export async function follow(listener) {
  for (;;) {
    const stream = new AbortController();
    let timer;
    const expect = within => { clearTimeout(timer); timer = setTimeout(() => stream.abort(), within); };
    try {
      expect(READ_TIMEOUT);
      const response = await send("/events", "GET", null, stream.signal);
      if (!response.ok) throw new Error(response.statusText);
      listener();
      const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
      for (let rest = "";;) {
        expect(STREAM_TIMEOUT);
        const { value, done } = await reader.read();
        if (done) break;
        const lines = (rest + value).split("\n");
        rest = lines.pop();
        for (const line of lines) if (line.startsWith("event: ")) listener();
      }
    } catch { /* the listener is called below */ }
    clearTimeout(timer);
    listener();
    await pause(1000);
  }
}
