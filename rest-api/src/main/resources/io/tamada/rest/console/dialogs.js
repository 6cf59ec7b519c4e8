// Modal dialogs.

import { $, make } from "./page.js";

// Shows a dialog; resolves to true once `go` has succeeded, to false when it is cancelled.
export function dialog(title, body, goText, go, danger = false) {
  return new Promise(resolve => {
    const box = $("dialog"), form = box.querySelector("form"), button = $("dialog-go");
    $("dialog-title").textContent = title;
    $("dialog-body").replaceChildren(...body);
    $("dialog-error").textContent = "";
    button.textContent = goText;
    button.classList.toggle("danger", danger);
    const busy = is => { button.disabled = is; form.setAttribute("aria-busy", is); };
    busy(false);
    const leave = result => {
      form.onsubmit = null;
      box.onclose = null;
      if (box.open) box.close();
      resolve(result);
    };
    // The close event is asynchronous, so it may belong to the previous dialog.
    box.onclose = () => { if (!box.open) leave(false); };
    $("dialog-cancel").onclick = () => leave(false);
    form.onsubmit = async event => {
      event.preventDefault();
      busy(true);
      $("dialog-error").textContent = "";
      try {
        await go();
        leave(true);
      } catch (problem) {
        $("dialog-error").textContent = problem.message;
        busy(false);
        button.focus();
      }
    };
    if (!box.open) box.showModal();
  });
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
export function signIn(rejected) {
  return new Promise(resolve => {
    const user = input("text", { autocomplete: "username", required: true });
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
    user.focus();
  });
}
