package io.tamada.ha.model;

/// `synchronous_cross_site`: the sites from which a primary takes its synchronous standbys.
public enum CrossSiteMode {
    /// Sites are ignored.
    ANY,
    /// The primary's site first.
    PREFER_LOCAL,
    /// Other sites first.
    PREFER_REMOTE,
    /// Only the primary's site.
    LOCAL_ONLY,
    /// Only other sites.
    REMOTE_ONLY,
    /// One from each other site, then one from the primary's, and so on.
    BALANCED
}
