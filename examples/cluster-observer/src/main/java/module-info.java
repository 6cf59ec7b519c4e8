/// Needed only on the module path.
module example.observer {
    requires io.tamada.client;
}
