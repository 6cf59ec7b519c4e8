// Modal dialogs.

import { $, make, refocus } from "./page.js";
import { reporter } from "./results.js";

// The dialog of one command. It has its own element, so the end of a command cannot affect the dialog of another.
export class Dialog {
  #box = $("dialog-template").content.firstElementChild.cloneNode(true);
  #opener = document.activeElement;
  #onLeave = null;
  #done;

  // Whether closing the dialog would discard what the user has typed.
  hasEdits = () => false;

  // done: is called when the command has ended.
  constructor(title, done) {
    this.#done = done;
    this.#part("cancel").onclick = () => this.#close();
    // The key is handled as well, because a browser ignores the refusal of a second `cancel` event.
    this.#box.oncancel = event => this.#askBeforeDiscarding(event);
    this.#box.onkeydown = event => { if (event.key === "Escape") this.#askBeforeDiscarding(event); };
    this.#box.onclose = () => this.#close();
    document.body.append(this.#box);
    this.#box.showModal();
    this.#part("title").textContent = title;
  }

  // Does the work that fills the dialog, and offers to repeat it if it fails.
  load(work) {
    const title = this.#part("title").textContent;
    const attempt = async () => {
      this.show({ title, body: [paragraph("Asking the members…")] });
      try {
        await work();
      } catch (problem) {
        this.show({ title, body: [], goText: "Try again", go: attempt });
        throw problem;
      }
    };
    return this.wait(attempt);
  }

  #askBeforeDiscarding(event) {
    if (this.#onLeave || !this.hasEdits()) return;
    event.preventDefault();
    this.#part("error").textContent = "Discard your changes? Choose Cancel to discard them, or go on editing.";
  }

  get isOpen() { return this.#box.isConnected; }

  #part(name) { return this.#box.querySelector(`#dialog-${name}`); }

  #close() {
    if (!this.isOpen) return;
    this.#box.close();
    this.#box.remove();
    refocus(this.#opener);
    this.#onLeave?.();
  }

  // Replaces the content. Without `go` or `back`, that button is hidden.
  show({ title, body, ...buttons }) {
    this.#part("title").textContent = title;
    this.#part("body").replaceChildren(...body);
    this.#part("error").textContent = "";
    this.offer(buttons);
    (this.#part("body").querySelector("input, select, textarea") ?? this.#part("cancel")).focus();
  }

  // Replaces only the buttons.
  offer({ goText, go, back, danger }) {
    Object.assign(this.#part("back"), { hidden: !back, onclick: back });
    Object.assign(this.#part("go"), { hidden: !go, textContent: go ? goText : "" }).classList.toggle("danger", Boolean(danger));
    this.#part("form").onsubmit = event => {
      event.preventDefault();
      if (go && !this.#part("go").disabled) this.wait(go);
    };
  }

  // Does one piece of work at a time, and shows its failure.
  async wait(work) {
    const focused = document.activeElement;
    const busy = is => {
      this.#part("go").disabled = this.#part("back").disabled = is;
      this.#part("form").setAttribute("aria-busy", is);
    };
    this.#part("error").textContent = "";
    busy(true);
    try {
      await work();
    } catch (problem) {
      this.#part("error").textContent = problem.message;
    }
    busy(false);
    // A button loses the focus when it is disabled.
    if (this.isOpen && document.activeElement === document.body) focused.focus();
  }

  // Sends a command, which cannot be cancelled. A failure is thrown if the dialog is still open, and reported otherwise.
  async run(command, send, holds) {
    const report = reporter(command, holds);
    const running = is => {
      this.#onLeave = is ? () => report("info", "The command is still running…") : null;
      this.#part("cancel").textContent = is ? "Close" : "Cancel";
      this.#part("running").hidden = !is;
    };
    running(true);
    try {
      const answer = await Promise.try(send).finally(() => running(false));
      this.#close();
      report("good", answer);
    } catch (problem) {
      if (this.isOpen) throw problem;
      report("bad", problem.message);
    } finally {
      this.#done();
    }
  }
}

export const paragraph = text => make("p", {}, text);

export function input(type, properties = {}) {
  return make("input", { type, ...properties });
}

export function field(label, control, hint = null) {
  const inside = control.type === "checkbox" ? [control, make("span", {}, label)] : [make("span", {}, label), control];
  return make("label", { class: control.type === "checkbox" ? "choice" : null }, ...inside, hint && make("small", {}, hint));
}

// Shows the sign-in dialog on top of any open dialog. Resolves to user and password, or to null.
// rejected: the user whose password was not accepted; null at the first attempt.
export function signIn(rejected) {
  return new Promise(resolve => {
    const user = input("text", { autocomplete: "username", required: true, value: rejected });
    const password = input("password", { autocomplete: "current-password" });
    const box = make("dialog", { "aria-labelledby": "sign-in-title" },
      make("form", { method: "dialog", onsubmit: event => { event.preventDefault(); box.close("ok"); } },
        make("h2", { id: "sign-in-title" }, "Authentication required"),
        rejected && make("p", { class: "bad", role: "alert" }, "The user name or password is wrong."),
        field("User", user), field("Password", password),
        make("div", { class: "buttons" },
          make("button", { type: "button", onclick: () => box.close() }, "Cancel"),
          make("button", { class: "main" }, "Sign in"))));
    box.addEventListener("close", () => {
      box.remove();
      resolve(box.returnValue === "ok" ? { user: user.value, password: password.value } : null);
    });
    document.body.append(box);
    box.showModal();
    (rejected ? password : user).focus();
  });
}
